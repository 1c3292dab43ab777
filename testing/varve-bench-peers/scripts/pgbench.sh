#!/usr/bin/env bash
# Runs pgbench's built-in scripts against Varve and PostgreSQL in alternating rounds, and prints a
# Markdown table of the medians.
#
# Variables: SCALE, SECONDS_EACH, ROUNDS, CASES, and those of postgresql-servers.sh.
. "$(dirname "$0")/postgresql-servers.sh"

scale=${SCALE:-10} seconds=${SECONDS_EACH:-10} rounds=${ROUNDS:-3}
cases=${CASES:-$(echo {select-only,tpcb-like}:{simple:1,simple:8,prepared:8})}

tps() {
  bench "$1" -n -b "$script" -M "$mode" -c "$clients" -T "$seconds" | awk '$1 == "tps" {print $3}'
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
