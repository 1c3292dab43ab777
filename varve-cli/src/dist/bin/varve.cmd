@echo off
rem Runs Varve. VARVE_JAVA selects the JDK (25 or newer), and VARVE_OPTS adds JVM options.
setlocal
rem A server's heap grows with use; see tune_server in lib\launcher.sh.
if not "%~1"=="-d" goto find
if not "%~3"=="serve" if not "%~3"=="cluster" goto find
set "VARVE_OPTS=-XX:InitialRAMPercentage=0 -XX:GCTimeRatio=1 -XX:MinHeapFreeRatio=35 -XX:MaxHeapFreeRatio=40 -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70 -XX:G1PeriodicGCInterval=300000 -XX:FreqInlineSize=120 -XX:InlineSmallCode=800 -Dio.netty.leakDetection.level=disabled %VARVE_OPTS%"

:find
set "JAVA=java"
if exist "%JAVA_HOME%\bin\java.exe" set "JAVA=%JAVA_HOME%\bin\java.exe"
if exist "%~dp0..\runtime\bin\java.exe" set "JAVA=%~dp0..\runtime\bin\java.exe"
if exist "%VARVE_JAVA%\bin\java.exe" set "JAVA=%VARVE_JAVA%\bin\java.exe"
if not "%JAVA%"=="java" goto run
where java >nul 2>nul && goto run
echo varve: JDK 25 or newer is required; install one and set JAVA_HOME to it 1>&2
exit /b 3

:run
if not defined VARVE_PLUGINS set "VARVE_PLUGINS=%~dp0..\plugins"
set SMALL=
if "%~1"=="--small" set SMALL="@%~dp0..\conf\small.args"
"%JAVA%" %SMALL% --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dvarve.terminals=detect "-Dvarve.plugins=%VARVE_PLUGINS%" %VARVE_OPTS% -cp "%~dp0..\lib\*;%~dp0..\lib\import\*;%VARVE_PLUGINS%\*" dev.varve.cli.Main %*
exit /b %ERRORLEVEL%
