@echo off
rem The launcher "scenario" for Windows without WSL.
setlocal
call "%~dp0..\launcher\start.cmd" raft-core raft-core/common
if errorlevel 1 exit /b 2
"%java%" %flags% -Xmx256m %RAFTKV_JAVA_OPTS% -cp "%class_path%" io.raftkv.raft.scenario.command.ScenarioCommand %*
exit /b %errorlevel%
