#!/usr/bin/env bash
# Runs pgbench's built-in scripts against Varve and PostgreSQL in alternating rounds, and prints a
# Markdown table. The first round of every case runs before the warm-up.
#
# Variables: SCALE, WARMUP, SECONDS_EACH, ROUNDS, CASES, and those of postgresql-servers.sh.
. "$(dirname "$0")/postgresql-servers.sh"

scale=${SCALE:-10} warmup=${WARMUP:-45} seconds=${SECONDS_EACH:-3} rounds=${ROUNDS:-3}
cases=${CASES:-$(echo {select-only,tpcb-like}:{simple:1,simple:8,prepared:8})}

# round CASE
round() {
  IFS=: read -r script mode clients <<< "$1"
  for server in varve postgres; do
    bench $server -n -b "$script" -M "$mode" -c "$clients" -T "$seconds" |
      awk '$1 == "tps" {print $3}' >> "$server.$1"
  done
}

for server in varve postgres; do
  echo "$server: $(bench $server -i -q -s "$scale" 2>&1 | tail -1)" >&2
done
for each in $cases; do round "$each"; done
for mode in simple prepared; do
  bench varve -n -b select-only -b tpcb-like -M $mode -c 8 -T $((warmup / 2 + 1)) > /dev/null
done

begin_table 'Script, protocol, clients' tps
for each in $cases; do
  for _ in $(seq "$rounds"); do round "$each"; done
  add_row "${each//:/, }" "$each"
done
end_table
