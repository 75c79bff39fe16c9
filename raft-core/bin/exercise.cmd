@echo off
rem The launcher "exercise" for Windows without WSL.
setlocal
call "%~dp0..\launcher\start.cmd" raft-core/exercises raft-core/common raft-core raft-core/testkit raft-core/playback raft-core/course jepsen-lite/model-checker jepsen-lite/checker jepsen-lite
if errorlevel 1 exit /b 2
if not defined RAFTKV_EXERCISE_COMMAND set "RAFTKV_EXERCISE_COMMAND=%~0"
"%java%" %flags% -Xms256m -Xmx1g "-Draftkv.home=%root%" "-Draftkv.exercise.cache=%root%\raft-core\exercises\target" "-Draftkv.exercise.program=%RAFTKV_EXERCISE_COMMAND%" %RAFTKV_JAVA_OPTS% -cp "%class_path%" io.raftkv.raft.exercise.command.ExerciseCommand %*
exit /b %errorlevel%
