@echo off
rem The launcher "explorer" for Windows without WSL.
setlocal
if "%~1"=="" goto build
if "%~1"=="--print" goto build
echo Usage: explorer [--print]
echo Opens a page on which you step through the Raft core. With --print, prints the path of its file instead.
if "%~1"=="--help" exit /b 0
exit /b 2

:build
call "%~dp0..\launcher\start.cmd" raft-core/explorer raft-core/common raft-core
if errorlevel 1 exit /b 2
set "page=%root%\raft-core\explorer\target\page\explorer.html"
if not exist "%page%" "%java%" %flags% -cp "%class_path%;%root%\raft-core\target\lib\*" io.raftkv.raft.explorer.build.PageBuild "%root%\raft-core\explorer" 1>&2
if not exist "%page%" exit /b 2
if "%~1"=="" start "" "%page%"
if not "%~1"=="" for %%P in ("%page%") do echo %%~P
exit /b 0
