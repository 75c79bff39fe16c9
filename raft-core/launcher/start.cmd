@echo off
rem What every .cmd launcher calls first. Arguments: the module, then the modules that it uses.
rem Builds the module if necessary, and sets root, java, flags and class_path.
for %%D in ("%~dp0..\..") do set "root=%%~fD"
set "java=java"
if not defined JAVA_HOME goto run
set "home_of_java=%JAVA_HOME:"=%"
if exist "%home_of_java%\bin\java.exe" set "java=%home_of_java%\bin\java.exe"

:run
set "flags=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dslf4j.internal.verbosity=ERROR"
set "flags=%flags% --enable-native-access=ALL-UNNAMED -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow"
set "class_path=%root%\%~1\target\classes;%root%\%~1\target\lib\*"
"%java%" %flags% "%root%\raft-core\launcher\WindowsBuild.java" "%root%\." %*
if "%errorlevel%"=="0" exit /b 0
if not "%errorlevel%"=="2" echo raft-kv: "%java%" is no JDK 25 or later; install one, such as Temurin from https://adoptium.net, and set JAVA_HOME to it 1>&2
exit /b 2
