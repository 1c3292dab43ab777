#!/usr/bin/env bash
# Runs BenchBase's workloads against Varve and PostgreSQL in alternating rounds, and prints a Markdown
# table. BENCHBASE is the directory of its distribution for PostgreSQL, with benchbase.jar and config.
#
# Variables: BENCHBASE, CASES, SECONDS_EACH, ROUNDS, and those of postgresql-servers.sh.
benchbase=$(cd "${BENCHBASE:?must name the directory of benchbase.jar}" && pwd) || exit 2
. "$(dirname "$0")/postgresql-servers.sh"

java=$(sh -c '. "$0" && echo "$jdk"' "$scripts/../../../varve-cli/src/dist/lib/launcher.sh")/bin/java
seconds=${SECONDS_EACH:-8} rounds=${ROUNDS:-4}
cases=${CASES:-tpcc:2 smallbank:0.2 seats:0.1 auctionmark:0.1 otmetrics:0.1 tatp:1 voter:1 twitter:1
  wikipedia:1 epinions:1 ycsb:1}
ln -s "$benchbase/config" "$benchbase/data" .

# client SERVER OPTION...: the quick compiler leaves the cores to the servers.
client() {
  sed -E "s|localhost:5432/benchbase|127.0.0.1:${port[$1]}/$name|
    s|(<username>)[^<]*|\\1default|; s|(<isolation>)[^<]*|\\1TRANSACTION_READ_COMMITTED|
    s|(<scalefactor>)[^<]*|\\1$scale|; s|(<terminals>)[^<]*|\\18|; s|(<rate>)[^<]*|\\1unlimited|
    s|<time>[^<]*|<time>$seconds|" \
    "config/postgres/sample_${name}_config.xml" > settings.xml
  "$java" -XX:TieredStopAtLevel=1 -jar "$benchbase/benchbase.jar" -b "$name" -c settings.xml "${@:2}" \
    > report 2>&1 || { tail -n 30 report >&2 && exit 1; }
}

begin_table Workload tps
for each in $cases; do
  name=${each%:*} scale=${each#*:}
  for server in varve postgres; do
    sql $server -c "CREATE DATABASE $name"
    client $server --create=true --load=true
    sql $server -c "\\c $name" -c 'VACUUM ANALYZE'
  done
  for _ in $(seq "$rounds"); do
    for server in varve postgres; do
      client $server --execute=true
      grep -oE '[0-9.]+ requests/sec \(goodput' report | cut -d' ' -f1 >> $server.tps
    done
  done
  add_row "$name" tps
done
end_table
