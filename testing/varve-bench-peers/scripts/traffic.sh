#!/usr/bin/env bash
# Compares Varve with PostgreSQL on a mix of short statements, on a new server and after a minute,
# and on the rate that writers keep while another table gets an index or a backfill. Prints a
# Markdown table.
#
# Variables: ROWS, ROUNDS, and those of postgresql-servers.sh.
. "$(dirname "$0")/postgresql-servers.sh"

rows=${ROWS:-1000000} rounds=${ROUNDS:-3}
{
  echo '\set id random(1, 99900)'
  echo 'BEGIN;'
  for _ in $(seq 10); do
    printf '%s\n' '\set other random(1, 100000)' 'SELECT c FROM items WHERE id = :other;'
  done
  cat << 'END'
SELECT c FROM items WHERE id BETWEEN :id AND :id + 99;
SELECT sum(k) FROM items WHERE id BETWEEN :id AND :id + 99;
SELECT c FROM items WHERE id BETWEEN :id AND :id + 99 ORDER BY c;
SELECT DISTINCT c FROM items WHERE id BETWEEN :id AND :id + 99 ORDER BY c;
UPDATE items SET k = k + 1 WHERE id = :id;
UPDATE items SET c = repeat(md5(c), 4) WHERE id = :id;
DELETE FROM items WHERE id = :id;
INSERT INTO items VALUES (:id, :other, repeat(md5(:other::text), 4)) ON CONFLICT DO NOTHING;
COMMIT;
END
} > mix.sql

# mix SERVER SECONDS
mix() { bench "$1" -n -f mix.sql -M prepared -c 8 -T "$2" | awk '$1 == "tps" {print $3}'; }

# beside SERVER STATEMENT: prints the writers' commits a second while it runs, and its seconds.
beside() {
  local count='SELECT count(*) FROM pgbench_history' writers before start
  "$bin/pgbench" -h 127.0.0.1 -p "${port[$1]}" -U default -n -N -M prepared -c 4 -T 600 postgres \
    > /dev/null &
  writers=$!
  sleep 1
  before=$(sql "$1" -c "$count") start=$EPOCHREALTIME
  sql "$1" -c "$2"
  awk -v a="$before" -v from="$start" -v to="$EPOCHREALTIME" -v b="$(sql "$1" -c "$count")" \
    'BEGIN {print (b - a) / (to - from), to - from}'
  kill $writers
  wait $writers || true
}

# report ROW FORMAT NAME: the medians of the files varve.NAME and postgres.NAME.
report() {
  awk -v row="$1" -v a="$(median "varve.$3")" -v b="$(median "postgres.$3")" \
    "BEGIN {printf \"| %s | $2 | $2 | %.2f |\\n\", row, a, b, a / b}"
}

echo '| Measure | Varve | PostgreSQL | Ratio |'
echo '|---|--:|--:|--:|'
for server in varve postgres; do
  sql $server -c 'CREATE TABLE items (id int PRIMARY KEY, k int, c text)' \
    -c 'INSERT INTO items SELECT i, i * 7919 % 100000, repeat(md5(i::text), 4)
      FROM generate_series(1, 100000) i' -c 'CREATE INDEX ON items (k)' -c 'VACUUM ANALYZE items'
  mix $server 15 > $server.new
  [ $server = postgres ] || mix $server 45 > /dev/null
done
report 'The mix, first 15 s, tps' %.0f new
for _ in $(seq "$rounds"); do
  for server in varve postgres; do mix $server 5 >> $server.warm; done
done
report 'The mix, after a minute, tps' %.0f warm

for server in varve postgres; do
  bench $server -i -q -s 2 2> /dev/null
  sql $server -c 'CREATE TABLE other (id int PRIMARY KEY, n int, c text)' \
    -c "INSERT INTO other SELECT i, 0, md5(i::text) FROM generate_series(1, $rows) i"
  beside $server 'SELECT pg_sleep(10)' > /dev/null
done
for each in 'nothing:SELECT pg_sleep(4)' 'an index build:CREATE INDEX CONCURRENTLY built ON other (c)' \
  'a backfill:UPDATE other SET n = n + 1'; do
  rm -f ./*.rate ./*.time
  for _ in $(seq "$rounds"); do
    for server in varve postgres; do
      read -r rate seconds < <(beside $server "${each#*:}" | tail -n 1)
      echo "$rate" >> $server.rate
      echo "$seconds" >> $server.time
      sql $server -c 'DROP INDEX IF EXISTS built' -c 'TRUNCATE pgbench_history' -c 'VACUUM other'
    done
  done
  report "Writers during ${each%%:*}, tps" %.0f rate
  [ "${each%%:*}" = nothing ] || report 'Its duration, s' %.1f time
done
