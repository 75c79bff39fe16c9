@echo off
rem The launcher "explorer" for Windows without WSL.
setlocal
set "bin=%~dp0"
set "open=yes"
set "lesson="

:next
set "argument=%~1"
if not defined argument goto build
shift
if "%argument%"=="--help" goto help
if "%argument%"=="-h" goto help
if "%argument%"=="--mistakes" goto next
if "%argument%"=="--print" goto print
if "%argument:~0,1%"=="-" goto unknown
set "lesson=%argument%"
goto next

:print
set "open="
goto next

:unknown
echo explorer: unknown argument "%argument%"; see --help 1>&2
exit /b 2

:help
echo Usage: explorer [--print] [LESSON]
echo Opens a page on which you step through the Raft core, at a lesson such as first-election.
echo With --print, prints the path of its file instead.
exit /b 0

:build
call "%bin%..\launcher\start.cmd" raft-core/explorer raft-core/common raft-core raft-core/testkit raft-core/playback raft-core/course
if errorlevel 1 exit /b 2
set "page=%root%\raft-core\explorer\target\page\explorer.html"
if not exist "%page%" "%java%" %flags% -cp "%class_path%" io.raftkv.raft.explorer.build.PageBuild "%root%\raft-core\explorer" 1>&2
if not exist "%page%" exit /b 2
if defined lesson set "page=%root%\raft-core\explorer\target\page\lessons\%lesson%.html"
if exist "%page%" goto show
echo explorer: there is no lesson "%lesson%"; leave it out, and choose one on the page 1>&2
exit /b 2

:show
if defined open start "" "%page%"
if not defined open for %%P in ("%page%") do echo %%~P
exit /b 0
