#!/bin/sh
# Usage: bench.sh speed|failover|snapshot|load|shards, or bench.sh faults COUNT SEED [sharded].
# "speed" needs etcd on the PATH. A CLASSPATH with the test classes skips the build.
set -u
cd "$(dirname "$0")/.." || exit 3
. varve-cli/src/dist/lib/launcher.sh
set -e

if [ -z "${CLASSPATH:-}" ]; then
  JAVA_HOME=$jdk mvn -B -q -pl varve-cluster -am test-compile dependency:build-classpath \
    -Dexec.skip -Dmdep.outputFile=target/classpath
  target=varve-cluster/target
  CLASSPATH=$target/test-classes:$target/classes:$(cat $target/classpath)
fi

case ${1:-speed} in
  faults) set -- dev.varve.cluster.FaultTest "$(mktemp -d)" "${2:-200}" "${3:-2}" ${4:+"$4"} ;;
  shards) set -- dev.varve.cluster.ShardBenchmark ;;
  *) set -- dev.varve.cluster.ClusterBenchmark "${1:-speed}" ;;
esac
exec "$jdk/bin/java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
  -cp "$CLASSPATH" "$@"
