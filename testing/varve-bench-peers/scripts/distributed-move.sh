#!/usr/bin/env bash
# Loads 100-byte rows with an index into one PostgreSQL and into a distributed table, and moves a
# shard's rows to another while a client writes. The cluster has three nodes with 256 MB heaps, and
# three data shards. Linux only.
#
# Variables: MEGABYTES (that move; three times as many are loaded), PORT, and those of
# postgresql-servers.sh.
shards=3
export VARVE_OPTS=${VARVE_OPTS:--Xmx256m}
. "$(dirname "$0")/cluster-servers.sh"

rows=$((${MEGABYTES:-200} * 30000))
table='CREATE TABLE items (id bigint PRIMARY KEY, n integer, body text)'
python3 - "$rows" > load.sql << 'END'
import base64, random, sys

random.seed(1)
rows = int(sys.argv[1])
for first in range(0, rows, 20000):
    print("COPY items FROM STDIN;")
    for key in range(first, min(rows, first + 20000)):
        print(f"{key}\t{random.randrange(rows)}\t{base64.b64encode(random.randbytes(66)).decode()}")
    print("\\.")
END

# timed COMMAND...: prints its seconds.
timed() {
  local start=$EPOCHREALTIME
  "$@" >&2
  awk -v a="$start" -v b="$EPOCHREALTIME" 'BEGIN {print b - a}'
}

# The bytes that the nodes have written to files and sockets.
written() {
  for pid in $(pgrep -P "$varve_pid"); do cat "/proc/$pid/io"; done |
    awk '$1 == "wchar:" {sum += $2} END {printf "%.0f\n", sum}'
}

# cluster WORD...: prints the leader's reply. The command-line client would take the nodes' CPU time.
cluster() {
  exec 3<> "/dev/tcp/127.0.0.1/$((first_port + port[leader] - port[varve]))"
  printf 'CLUSTER %s\r\nQUIT\r\n' "$*" >&3
  cat <&3
}

migrate() {
  [[ $(cluster MIGRATE 0 5460 2) == +OK* ]]
  until [[ $(cluster LAYOUT) == *'"balancing":false'* ]]; do sleep 0.1; done
}

sql postgres -c "$table" -c 'CREATE INDEX ON items (n)'
baseline=$(timed sql postgres -f load.sql)
"${owner[@]}" "$bin/pg_ctl" -s -D postgres -m fast restart -l postgres/log
sql leader -c "$table DISTRIBUTE BY (id)" -c 'CREATE INDEX ON items (n)'
load=$(timed sql leader -f load.sql)
moved=$(sql leader -c 'SELECT count(*) FROM items WHERE varve_slot(id) <= 5460')

# Compactions of the load must not count for the move.
until before=$(written) && sleep 2 && [ $(($(written) - before)) -lt 1000000 ]; do :; done
printf '%s\n' "\\set id random(0, $((rows - 1)))" 'UPDATE items SET n = n + 1 WHERE id = :id' > update.sql
bench leader -n -M prepared -f update.sql -T 5 > /dev/null
(until [ -e moved ]; do
  bench leader -n -M prepared -f update.sql -R 50 -T 2 --log --log-prefix=waits > /dev/null
done) &
client=$!
before=$(written)
move=$(timed migrate)
bytes=$(($(written) - before))
touch moved
wait "$client"

cat waits.* | awk -v rows="$rows" -v moved="$moved" -v baseline="$baseline" -v loaded="$load" \
  -v move="$move" -v bytes="$bytes" '
  $3 - $7 > longest {longest = $3 - $7}
  END {
    rate = rows / baseline
    print "| Work | Rows per second | × PostgreSQL |\n|---|--:|--:|"
    printf "| `COPY` into one PostgreSQL | %.0f | |\n", rate
    printf "| `COPY` into a distributed table | %.0f | %.2f |\n", rows / loaded, baseline / loaded
    printf "| Moving the rows | %.0f | %.2f |\n\n", moved / move, moved / move / rate
    printf "Bytes written for each byte moved: %.1f\n", bytes / moved / 100
    printf "Longest wait of the client: %.0f ms\n", longest / 1000
  }'
[ "$(sql leader -c 'SELECT count(*) FROM items')" = "$rows" ] || { echo 'Rows are missing.' >&2 && exit 1; }
