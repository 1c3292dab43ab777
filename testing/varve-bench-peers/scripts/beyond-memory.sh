#!/usr/bin/env bash
# Grows a default table in small transactions to a multiple of Varve's heap and of PostgreSQL's
# buffers, and then reads and updates random rows. Prints a Markdown table.
#
# Variables: MEMORY_MB, TIMES, ROW_BYTES, SECONDS_EACH, ROUNDS, and those of postgresql-servers.sh.
memory=${MEMORY_MB:-128} seconds=${SECONDS_EACH:-5} rounds=${ROUNDS:-3}
buffers=${memory}MB VARVE_OPTS="-Xmx${memory}m ${VARVE_OPTS:-}"
. "$(dirname "$0")/postgresql-servers.sh"

declare -A pid=([varve]=$varve_pid [postgres]=$(head -1 postgres/postmaster.pid))

# written SERVER: the bytes that its processes have written, once it has caught up.
written() {
  [ "$1" = varve ] || sql "$1" -c CHECKPOINT
  sleep 3
  for each in "${pid[$1]}" $(pgrep -P "${pid[$1]}"); do
    cat "/proc/$each/io" 2> /dev/null || true
  done | awk '$1 == "wchar:" {sum += $2} END {printf "%.0f\n", sum}'
}

# inserts FIRST END
inserts() {
  python3 "$scripts/beyond-memory/rows.py" "$1" "$2" "$bytes" $((rows / 20))
}

tps() {
  bench "$1" -n -f "$scripts/beyond-memory/$workload.sql" -D "rows=$rows" -M prepared -c 4 \
    -T "$seconds" | awk '$1 == "tps" {print $3}'
}

# report TITLE SUFFIX
report() {
  awk -v row="$bytes | $1" -v a="$(median "varve.$2")" -v b="$(median "postgres.$2")" \
    'BEGIN {printf "| %s | %.0f | %.0f | %.2f |\n", row, a, b, a / b}'
  rm ./*."$2"
}

echo '| Row, bytes | Workload | Varve | PostgreSQL | Ratio |'
echo '|--:|---|--:|--:|--:|'
for bytes in ${ROW_BYTES:-100 2000}; do
  # A row's index entries and headers count as 100 bytes.
  rows=$((${TIMES:-10} * memory * 1000000 / (bytes + 100)))
  measured=$((rows / 4))
  inserts 0 $((rows - measured)) > first.sql
  inserts $((rows - measured)) "$rows" > last.sql
  sync first.sql last.sql
  for server in varve postgres; do
    sql $server -f "$scripts/beyond-memory/table.sql" -f first.sql
    before=$(written $server) began=$(date +%s%N)
    sql $server -f last.sql
    echo $((measured * 1000000000 / ($(date +%s%N) - began))) > $server.rate
    echo $((($(written $server) - before) / measured)) > $server.bytes
    sql $server -c 'VACUUM ANALYZE orders'
  done
  report 'inserts a second' rate
  report 'bytes written for an insert' bytes
  for workload in lookup key-range index-range update; do
    for _ in 1 2; do tps varve > /dev/null; done
    tps postgres > /dev/null
    for _ in $(seq "$rounds"); do
      tps varve >> varve.tps
      tps postgres >> postgres.tps
    done
    report "${workload/-/ }s a second" tps
  done
done
