@echo off
rem The launcher "scenario" for Windows without WSL.
setlocal
call "%~dp0..\launcher\start.cmd" raft-core/course raft-core/common raft-core raft-core/testkit raft-core/playback
if errorlevel 1 exit /b 2
"%java%" %flags% -Xmx256m %RAFTKV_JAVA_OPTS% -cp "%class_path%" io.raftkv.raft.scenario.command.ScenarioCommand %*
exit /b %errorlevel%
