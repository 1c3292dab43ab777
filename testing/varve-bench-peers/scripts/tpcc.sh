#!/usr/bin/env bash
# Runs a TPC-C-like mix against Varve and PostgreSQL in alternating rounds, checks both databases,
# and prints a Markdown table. docs/benchmarks/postgresql.md describes the workload.
#
# Variables: WAREHOUSES, WARMUP, SECONDS_EACH, ROUNDS, CLIENTS, and those of postgresql-servers.sh.
. "$(dirname "$0")/postgresql-servers.sh"

warehouses=${WAREHOUSES:-4} warmup=${WARMUP:-60} seconds=${SECONDS_EACH:-5} rounds=${ROUNDS:-3}
counts=${CLIENTS:-1 8}

# pgbench has no loops, so this repeats the lines between `-- repeat N` and `-- end`.
unroll() {
  awk '$2 == "repeat" {times = $3; body = ""; next}
    $2 == "end" {for (i = 1; i <= times; i++) printf "\\set i %d\n%s", i, body; times = 0; next}
    times {body = body $0 "\n"; next}
    {print}' "$scripts/tpcc/$1.sql" > "$1.sql"
}

mix=()
for each in new-order@45 payment@43 order-status@4 delivery@4 stock-level@4; do
  unroll "${each%@*}"
  mix+=(-f "${each/@/.sql@}")
done

# tps SERVER CLIENTS SECONDS
tps() {
  bench "$1" -n -M prepared -D "warehouses=$warehouses" "${mix[@]}" -c "$2" -T "$3" > report
  grep -q '^number of failed transactions: 0 ' report || { cat report >&2 && exit 1; }
  awk '$1 == "tps" {print $3}' report
}

# round CLIENTS
round() {
  for server in varve postgres; do tps $server "$1" "$seconds" >> "$server.$1"; done
}

for server in varve postgres; do
  sql $server -f "$scripts/tpcc/schema.sql"
  for warehouse in $(seq "$warehouses"); do
    sql $server -v "w=$warehouse" -f "$scripts/tpcc/warehouse.sql"
  done
  sql $server -c 'VACUUM ANALYZE'
done
for clients in $counts; do round "$clients"; done
tps varve 8 "$warmup" > /dev/null
tps postgres 8 $((warmup / 8 + 1)) > /dev/null

begin_table Clients tps
for clients in $counts; do
  for _ in $(seq "$rounds"); do round "$clients"; done
  add_row "$clients" "$clients"
done
end_table

for server in varve postgres; do
  violated=$(sql $server -f "$scripts/tpcc/check.sql")
  [ -z "$violated" ] || { echo "$server violates: $violated" >&2 && exit 1; }
done
echo 'Both databases pass the consistency check.' >&2
