#!/usr/bin/env bash
# Runs pgbench against Varve and PostgreSQL in alternating rounds, and prints a Markdown table of
# the medians. Both servers sync every commit and listen on the loopback interface.
#
# Needs python3 and PostgreSQL's server programs; as root, it runs them as the user postgres.
# Variables: SCALE, SECONDS_EACH, ROUNDS, CASES, PG_BIN, VARVE, VARVE_OPTS, TMPDIR.
set -euo pipefail

root=$(cd "$(dirname "$0")/../../.." && pwd)
varve=${VARVE:-$root/varve}
bin=${PG_BIN:-$(pg_config --bindir)}
scale=${SCALE:-10} seconds=${SECONDS_EACH:-10} rounds=${ROUNDS:-3}
cases=${CASES:-$(echo {select-only,tpcb-like}:{simple:1,simple:8,prepared:8})}
work=$(mktemp -d)
owner=()
mkdir "$work/postgres"
if [ "$(id -u)" = 0 ]; then
  chmod 755 "$work"
  chown postgres "$work/postgres"
  owner=(runuser -u postgres --)
fi
cd "$work"

stop() {
  [ -z "${varve_pid:-}" ] || { kill "$varve_pid" && wait "$varve_pid"; } || true
  "${owner[@]}" "$bin/pg_ctl" -s -D postgres -m immediate stop || true
  cd / && rm -rf "$work"
}
trap stop EXIT

free_port() {
  python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}

declare -A port=([varve]=$(free_port) [postgres]=$(free_port))
VARVE_OPTS=${VARVE_OPTS:--Xmx3g} "$varve" -q -d varve serve --port 0 --http-port off \
  --pg-port "${port[varve]}" >&2 &
varve_pid=$!
"${owner[@]}" "$bin/initdb" -N -A trust -U default postgres > /dev/null
"${owner[@]}" "$bin/pg_ctl" -s -w -D postgres -l postgres/log start \
  -o "-p ${port[postgres]} -h 127.0.0.1 -k '' -c shared_buffers=1GB -c max_wal_size=4GB"
until "$bin/pg_isready" -q -h 127.0.0.1 -p "${port[varve]}" -U default; do
  kill -0 "$varve_pid"
  sleep 0.2
done

bench() {
  "$bin/pgbench" -h 127.0.0.1 -p "${port[$1]}" -U default "${@:2}" postgres
}

tps() {
  bench "$1" -n -b "$script" -M "$mode" -c "$clients" -T "$seconds" | awk '$1 == "tps" {print $3}'
}

median() {
  sort -n "$1" | awk '{all[NR] = $1} END {print all[int((NR + 1) / 2)]}'
}

for server in varve postgres; do
  echo "$server: $(bench $server -i -q -s "$scale" 2>&1 | tail -1)" >&2
  bench $server -n -b select-only -b tpcb-like -c 8 -T $((4 * seconds)) > /dev/null
done

echo '| Workload | Protocol | Clients | Varve, tps | PostgreSQL, tps | Ratio |'
echo '|---|---|--:|--:|--:|--:|'
for each in $cases; do
  IFS=: read -r script mode clients <<< "$each"
  rm -f ./*.tps
  tps varve > /dev/null
  tps postgres > /dev/null
  for _ in $(seq "$rounds"); do
    tps varve >> varve.tps
    tps postgres >> postgres.tps
  done
  awk -v row="$script | $mode | $clients" -v a="$(median varve.tps)" -v b="$(median postgres.tps)" \
    'BEGIN {printf "| %s | %.0f | %.0f | %.2f |\n", row, a, b, a / b}'
done
