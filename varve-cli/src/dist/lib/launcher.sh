# Shared by bin/varve and the source checkout's ./varve: finds a JDK and defines `launch`.
# The caller may set $runtime to the place of a bundled runtime.

say() { printf 'varve: %s\n' "$*" >&2; }

is_recent() {
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
  [ "${version:-0}" -ge 25 ] 2>/dev/null
}

# The home of the java on the path, through symbolic links.
path_home() {
  java=$(command -v java) || return 1
  while [ -h "$java" ]; do
    link=$(readlink "$java")
    case $link in
      /*) java=$link ;;
      *) java=$(dirname "$java")/$link ;;
    esac
  done
  CDPATH='' cd -- "$(dirname -- "$java")/.." 2>/dev/null && pwd -P
}

find_jdk() {
  for home in "${VARVE_JAVA:-}" "${runtime:-}" "${JAVA_HOME:-}" "$(path_home)"; do
    if [ -n "$home" ] && is_recent "$home"; then
      printf '%s\n' "$home"
      return 0
    fi
  done
  for home in /usr/lib/jvm/* "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* /opt/*jdk* \
    /opt/java/* /usr/local/*jdk* /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home; do
    if is_recent "$home"; then
      printf '%s\n' "$home"
      return 0
    fi
  done
  return 1
}

if [ -n "${VARVE_JAVA:-}" ] && ! is_recent "$VARVE_JAVA"; then
  if [ -x "$VARVE_JAVA/bin/java" ] && [ -r "$VARVE_JAVA/release" ]; then
    problem="is Java $(sed -n 's/^JAVA_VERSION="\([^"]*\).*/\1/p' "$VARVE_JAVA/release"), and Varve needs 25 or newer"
  else
    problem="is not a JDK's home directory"
  fi
  say "ignoring VARVE_JAVA: $VARVE_JAVA $problem"
fi

jdk=$(find_jdk) || {
  say "JDK 25 or newer is required; install one (https://adoptium.net) and set JAVA_HOME to it"
  exit 3
}

# Which streams a person sees; Java cannot tell by itself.
terminals=
[ -t 0 ] && terminals=${terminals}0
[ -t 1 ] && terminals=${terminals}1
[ -t 2 ] && terminals=${terminals}2

# Java takes the encoding of arguments and file names from the locale.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in
  *[Uu][Tt][Ff]*) ;;
  *)
    LC_ALL=C.UTF-8
    export LC_ALL
    ;;
esac

# Sets $subcommand to the first argument after the global options, and $small if they have --small.
find_subcommand() {
  subcommand=help
  small=
  while [ $# -gt 0 ]; do
    case $1 in
      -d | --dir | --server | --user | --tls-ca | --key-file | --key-provider) [ $# -lt 2 ] || shift ;;
      --small) small=@$conf/small.args ;;
      -*) ;;
      *) subcommand=$1 && return ;;
    esac
    shift
  done
}

# record CLASS FILE OPTION...: runs a training class and writes its start-up cache. The cache has a
# temporary name at first, so that no JVM maps an incomplete file.
record() {
  main=$1 file=$2
  shift 2
  $priority "$jdk/bin/java" --enable-native-access=ALL-UNNAMED "$@" "-XX:AOTCacheOutput=$file.new" \
    -cp "$classpath" "dev.varve.cli.$main" && sync "$file.new" && mv "$file.new" "$file"
}

# The cache holds no machine code, so that an image can be built on another processor.
record_server() {
  # shellcheck disable=SC2086
  record ServerTraining "$1" -XX:+UseG1GC -Xmx512m $short_inlining \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
}

# With this run's profiles, the optimizing compiler would never get the trained methods.
record_command() {
  [ "$kind" = sql ] && main=AnalyticsTraining || main=StartupTraining
  record $main "$1" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining
}

record_small() {
  record DeviceTraining "$1" "@$conf/small.args" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
}

# A server's training takes CPU time, so it waits until the server has run for a while.
train() {
  trap '' HUP
  priority=nice
  if [ "$kind" = aot ] || [ "$kind" = sql ]; then
    record_command "$attempt/varve.aot"
    return
  elif [ "$kind" = small ]; then
    # The start that follows a kill needs it, however soon that comes.
    sleep 3
    record_small "$attempt/varve.aot"
    return
  fi
  waited=0
  while [ $((waited += 1)) -le 90 ]; do
    kill -0 $$ || { rm -rf "$attempt" && return; }
    sleep 1
  done
  record_server "$attempt/varve.aot"
}

# Sets $attempt to the place of the start-up cache of $kind for these jars, this JDK and this machine.
# An installation whose `cache` is a file keeps none itself.
locate_cache() {
  if [ -O "$base" ] && [ -w "$base" ] && [ ! -f "$base/cache" ]; then
    caches=$base/cache
  else
    [ -n "${XDG_CACHE_HOME:-${HOME:-}}" ] || return
    caches=${XDG_CACHE_HOME:-$HOME/.cache}/varve/$(printf %s "$base" | cksum | tr ' ' -)
  fi
  id=$({ uname -nm && TZ=UTC LC_ALL=C ls -niL "$jdk/lib/modules" "$jar" "$base"/lib/*.jar; } | cksum)
  attempt=$caches/$kind-${id%% *}
}

# Sets $aot if that cache exists. Otherwise starts building it in the background. A failed attempt is
# repeated after an hour.
find_cache() {
  locate_cache || return
  if [ "$attempt/varve.aot" -nt "$jar" ]; then
    aot=-XX:AOTCache=$attempt/varve.aot
    return
  fi
  # Training while a server runs could exhaust the memory.
  case $kind in
    server) ! memory_below 1536 || return ;;
    small) ! memory_below 896 || return ;;
  esac
  mkdir -p "$caches" || return
  find "$caches/$kind"-* -prune -mmin +60 -exec rm -rf {} +
  if mkdir "$attempt"; then
    (exec < /dev/null > "$attempt/log" 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- && train) &
  fi
}

# memory_below MIB: whether Linux reports less memory for the machine or this control group.
memory_below() {
  groups=/sys/fs/cgroup
  own=$(sed -n 's/^0:://p' /proc/self/cgroup 2> /dev/null)
  for limit in $(sed -n -e 's/^MemTotal: *\([0-9]*\) kB$/\1000/p' -e '/^[0-9]\{1,15\}$/p' \
    /proc/meminfo "$groups/memory.max" "$groups$own/memory.max" \
    "$groups/memory/memory.limit_in_bytes" 2> /dev/null); do
    [ $((limit >> 20)) -ge "$1" ] || return 0
  done
  return 1
}

# Sets $tuning for serve and cluster. The heap starts small, and G1 enlarges it only when it is full
# or collections take much time. An idle server returns memory to the system.
tune_server() {
  # Leak detection would wrap a sample of the network buffers.
  tuning="$short_inlining -Dio.netty.leakDetection.level=disabled"
  [ ! -e /proc/self/status ] || tuning="$tuning -XX:TrimNativeHeapInterval=5000"
  case $options in
    # A file of options may contradict any of the following, or rule out the start-up cache.
    *' @'* | *Flags=* | *VMOptionsFile*) gc= wants_cache=off && return ;;
    *+UseSerialGC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC* | *+UseEpsilonGC*) return ;;
    *-Xm[nsx]* | *RAM* | *HeapSize*) tuning="$tuning -XX:InitialRAMPercentage=0" ;;
    *)
      # With small regions, G1 never copies the arrays of a memtable, and frees them without marking.
      tuning="$tuning -XX:G1HeapRegionSize=1m"
      # The default step is a fifth of the maximum heap, which would double a small one.
      tuning="$tuning -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=1"
      # If new objects may fill all free space, each memtable enlarges the heap.
      tuning="$tuning -XX:G1MaxNewSizePercent=25"
      # An initial size above the default maximum would raise that maximum.
      memory_below 640 || tuning="$tuning -Xms160m"
      ;;
  esac
  tuning="$tuning -XX:GCTimeRatio=1 -XX:G1PeriodicGCInterval=300000"
  tuning="$tuning -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70"
  case $options in
    # The JVM does not start if the minimum exceeds the maximum.
    *HeapFreeRatio* | *-Xminf* | *-Xmaxf*) ;;
    # With 30 % or less, a heap can stay above the occupancy at which marking starts again.
    *) tuning="$tuning -XX:MinHeapFreeRatio=35 -XX:MaxHeapFreeRatio=40" ;;
  esac
  if grep -qs '\[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
    tuning="$tuning -XX:+UseTransparentHugePages"
  fi
}

# Adds to $tuning what withdraws the options in small.args that contradict the user's.
relax_small() {
  case $options in
    *+UseSerialGC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC* | *+UseEpsilonGC*)
      tuning="$tuning -XX:-UseG1GC" ;;
  esac
  case $options in *TieredStopAtLevel=4*) tuning="$tuning -XX:CICompilerCount=2" ;; esac
}

# With its default limits the optimizing compiler spends twice as long on the same long call chains.
short_inlining='-XX:FreqInlineSize=120 -XX:InlineSmallCode=800'

# launch HOW ARGUMENT...: HOW is exec, or env to return here.
# The caller sets $base (the parent of lib), $jar, $classpath, $flags, $subcommand and $plugins,
# the default plugin directory.
launch() {
  how=$1
  shift
  aot=
  kind=aot
  options=" ${VARVE_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  wants_cache=${VARVE_AOT:-on}
  tuning=
  gc=-XX:+UseSerialGC
  case $subcommand in
    # A server needs short pauses.
    serve) gc=-XX:+UseG1GC kind=server && tune_server ;;
    # The Raft library uses sun.misc.Unsafe.
    cluster)
      gc=-XX:+UseG1GC kind=server && tune_server
      tuning="$tuning --sun-misc-unsafe-memory-access=allow"
      # The JVM's file of counters would be all that an idle node writes.
      tuning="$tuning -XX:+PerfDisableSharedMem"
      # Copying a larger young generation during a load can take as long as the election timeout.
      case "$options|$tuning" in
        *NewSize*'|'* | *NewRatio*'|'*) ;;
        *'|'*' -Xms160m'*) tuning="$tuning -XX:MaxNewSize=96m" ;;
      esac
      ;;
    # These end before most just-in-time compilation pays off.
    get | put | delete | drop | keyspaces | stats | consumers | help | version | completion)
      tuning='-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:-UsePerfData'
      ;;
    sql | load | import | export | sync)
      tuning=$short_inlining
      [ -n "$small" ] || memory_below 1536 || kind=sql
      ;;
  esac
  # Only the optimizing compiler uses the processor's AES instructions.
  case "$tuning $*" in -XX:TieredStop*' --key-'[fp]*) tuning=-XX:-UsePerfData ;; esac
  case ${small:+small}:$subcommand in
    # A cache that is not relocated is read only as far as it is used. Compiling loops sooner and
    # other code later saves a fifth of the time to the first query on one core.
    small:serve)
      gc= kind=small
      tuning='-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-AOTReplayTraining
        -XX:Tier3InvocationThreshold=1000 -XX:Tier3MinInvocationThreshold=200
        -XX:Tier3CompileThreshold=4000 -XX:Tier3BackEdgeThreshold=8000'
      ;;
    # A node's budget follows its heap, and replication would copy a large value again.
    small:cluster)
      gc= tuning='--sun-misc-unsafe-memory-access=allow -Xmx128m -Dvarve.largeValue=0' wants_cache=off
      ;;
    small:*) gc= ;;
  esac
  [ -z "$small" ] || relax_small
  # Varve's own vector loops use SIMD without a flag. Lucene's need an incubator module, which
  # prints a warning and rules out the start-up cache.
  case ${VARVE_SIMD:-} in
    on) tuning="$tuning --add-modules=jdk.incubator.vector" wants_cache=off ;;
    off) tuning="$tuning -XX:-UseSuperWord" ;;
  esac
  case $options in
    *+UseSerialGC* | *+UseParallelGC* | *+UseG1GC* | *+UseZGC* | *+UseShenandoahGC* | *+UseEpsilonGC*)
      gc= wants_cache=off ;;
    *-Xshare* | *SharedArchive* | *AOT* | *agent*) wants_cache=off ;;
  esac
  if [ "${VARVE_AOT:-}:$subcommand" = install:serve ]; then
    priority=
    if [ -f "$base/cache" ]; then
      locate_cache && mkdir -p "$attempt" && "record_$kind" "$attempt/varve.aot" >&2
    else
      mkdir -p "$base/cache" && record_small "$base/cache/small.aot" >&2 &&
        { [ $kind = small ] || record_server "$base/cache/server.aot" >&2; }
    fi
    exit
  fi
  case ${VARVE_AOT:-}:$kind in
    install:aot | install:sql)
      priority=
      [ "$base/cache/$kind.aot" -nt "$jar" ] ||
        { mkdir -p "$base/cache" && record_command "$base/cache/$kind.aot" >&2; }
      ;;
  esac
  case $wants_cache:$subcommand in
    off:* | *:bench | *:quickstart) ;;
    *)
      if [ "$base/cache/$kind.aot" -nt "$jar" ]; then
        aot=-XX:AOTCache=$base/cache/$kind.aot
      elif [ "$wants_cache" != installed ]; then
        find_cache 2> /dev/null
      fi
      ;;
  esac
  # Plugins come last: they cannot replace Varve's classes, and the start-up cache stays valid.
  installed=${VARVE_PLUGINS:-}
  for candidate in "$plugins"/*.jar "$plugins"/*.JAR; do
    [ ! -e "$candidate" ] && [ ! -h "$candidate" ] || installed=${installed:-$plugins}
  done
  # The option lists are split at spaces but not expanded as file names.
  set -f
  # shellcheck disable=SC2086
  set -- ${small:+"$small"} --enable-native-access=ALL-UNNAMED $gc $tuning $flags \
    -Xlog:disable '-Xlog:all=warning,aot*=off,cds*=off:stderr' ${aot:+"$aot"} \
    "-Dvarve.command=$0" "-Dvarve.terminals=$terminals" ${VARVE_OPTS:-} \
    ${installed:+"-Dvarve.plugins=$installed"} \
    -cp "$classpath${installed:+:$installed/*}" dev.varve.cli.Main "$@"
  set +f
  "$how" "$jdk/bin/java" "$@"
}
