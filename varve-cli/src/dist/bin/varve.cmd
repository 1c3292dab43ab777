@echo off
rem Runs Varve. VARVE_JAVA selects the JDK (25 or newer), and VARVE_OPTS adds JVM options.
rem The options are those of lib\launcher.sh, which gives the reasons, without a start-up cache.
setlocal
set "HOME_DIR=%~dp0.."
set "LAUNCHER=%~0"
set "JAVA=java"
if exist "%JAVA_HOME%\bin\java.exe" set "JAVA=%JAVA_HOME%\bin\java.exe"
if exist "%HOME_DIR%\runtime\bin\java.exe" set "JAVA=%HOME_DIR%\runtime\bin\java.exe"
if exist "%VARVE_JAVA%\bin\java.exe" set "JAVA=%VARVE_JAVA%\bin\java.exe"
if not "%JAVA%"=="java" goto parse
where java >nul 2>nul && goto parse
echo varve: JDK 25 or newer is required; install one and set JAVA_HOME to it 1>&2
exit /b 3

:parse
rem Finds the first argument after the global options. The shell also splits them at "=".
set SMALL=
set SUBCOMMAND=
:next
if "%~1"=="" goto tune
set "WORD=%~1"
shift
if "%WORD%"=="--small" set SMALL="@%HOME_DIR%\conf\small.args"
for %%o in (-d --dir --server --user --tls-ca --key-file --key-provider) do if "%WORD%"=="%%o" shift
if "%WORD:~0,1%"=="-" goto next
set "SUBCOMMAND=%WORD%"

:tune
rem A variable contains a text if removing that text changes it.
set "GIVEN= %VARVE_OPTS% %JAVA_TOOL_OPTIONS% %JDK_JAVA_OPTIONS% %_JAVA_OPTIONS%"
set "GIVEN=%GIVEN:"=%"
set OTHER_GC=
if not "%GIVEN:+UseSerialGC=%"=="%GIVEN%" set OTHER_GC=1
if not "%GIVEN:+UseParallelGC=%"=="%GIVEN%" set OTHER_GC=1
if not "%GIVEN:+UseZGC=%"=="%GIVEN%" set OTHER_GC=1
if not "%GIVEN:+UseShenandoahGC=%"=="%GIVEN%" set OTHER_GC=1
if not "%GIVEN:+UseEpsilonGC=%"=="%GIVEN%" set OTHER_GC=1
set TUNING=
if defined SMALL goto small
if not "%SUBCOMMAND%"=="serve" if not "%SUBCOMMAND%"=="cluster" goto run

set "TUNING=-XX:FreqInlineSize=120 -XX:InlineSmallCode=800 -Dio.netty.leakDetection.level=disabled"
if "%SUBCOMMAND%"=="cluster" set "TUNING=%TUNING% -XX:+PerfDisableSharedMem"
if defined OTHER_GC goto run
if not "%GIVEN: @=%"=="%GIVEN%" goto run
if not "%GIVEN:XX:Flags=%"=="%GIVEN%" goto run
if not "%GIVEN:VMOptionsFile=%"=="%GIVEN%" goto run
set "TUNING=%TUNING% -XX:+UseG1GC -XX:GCTimeRatio=1 -XX:G1PeriodicGCInterval=300000"
set "TUNING=%TUNING% -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70"
if not "%GIVEN:HeapFreeRatio=%"=="%GIVEN%" goto size
if not "%GIVEN:-Xminf=%"=="%GIVEN%" goto size
if not "%GIVEN:-Xmaxf=%"=="%GIVEN%" goto size
set "TUNING=%TUNING% -XX:MinHeapFreeRatio=35 -XX:MaxHeapFreeRatio=40"

:size
if not "%GIVEN:-Xmx=%"=="%GIVEN%" goto sized
if not "%GIVEN:-Xms=%"=="%GIVEN%" goto sized
if not "%GIVEN:-Xmn=%"=="%GIVEN%" goto sized
if not "%GIVEN:MaxRAM=%"=="%GIVEN%" goto sized
if not "%GIVEN:RAMPercentage=%"=="%GIVEN%" goto sized
if not "%GIVEN:HeapSize=%"=="%GIVEN%" goto sized
set "TUNING=%TUNING% -XX:G1HeapRegionSize=1m -XX:+UnlockExperimentalVMOptions"
set "TUNING=%TUNING% -XX:G1ExpandByPercentOfAvailable=1 -XX:G1MaxNewSizePercent=25 -Xms160m"
if not "%GIVEN:NewSize=%"=="%GIVEN%" goto run
if not "%GIVEN:NewRatio=%"=="%GIVEN%" goto run
if "%SUBCOMMAND%"=="cluster" set "TUNING=%TUNING% -XX:MaxNewSize=96m"
goto run

:sized
set "TUNING=%TUNING% -XX:InitialRAMPercentage=0"
goto run

:small
rem Only glibc can trim its heap, and the JVM would warn.
set "TUNING=-XX:TrimNativeHeapInterval=0"
if "%SUBCOMMAND%"=="cluster" set "TUNING=%TUNING% -Xmx128m -Dvarve.largeValue=0"
if defined OTHER_GC set "TUNING=%TUNING% -XX:-UseG1GC"
if not "%GIVEN:TieredStopAtLevel=%"=="%GIVEN%" set "TUNING=%TUNING% -XX:CICompilerCount=2"

:run
if "%VARVE_SIMD%"=="on" set "TUNING=%TUNING% --add-modules=jdk.incubator.vector"
if "%VARVE_SIMD%"=="off" set "TUNING=%TUNING% -XX:-UseSuperWord"
if not defined VARVE_PLUGINS set "VARVE_PLUGINS=%HOME_DIR%\plugins"
set "IMPORT=%HOME_DIR%\lib\import\*;"
if "%SUBCOMMAND%"=="serve" set IMPORT=
if "%SUBCOMMAND%"=="cluster" set IMPORT=
"%JAVA%" %SMALL% --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow %TUNING% -Xlog:disable "-Xlog:all=warning,aot*=off,cds*=off:stderr" "-Dvarve.command=%LAUNCHER%" -Dvarve.terminals=detect "-Dvarve.plugins=%VARVE_PLUGINS%" %VARVE_OPTS% -cp "%HOME_DIR%\lib\*;%IMPORT%%VARVE_PLUGINS%\*" dev.varve.cli.Main %*
exit /b %ERRORLEVEL%
