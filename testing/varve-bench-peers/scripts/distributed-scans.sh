#!/usr/bin/env bash
# Compares the latency of ordered and indexed queries on distributed tables with and without the
# option `contiguous`, and prints a Markdown table of the medians. The cluster has three nodes and
# three data shards.
#
# Variables: ROWS, ROUNDS, PORT, and those of postgresql-servers.sh.
shards=3
. "$(dirname "$0")/cluster-servers.sh"

rows=${ROWS:-600000}
for layout in true false; do
  sql leader << END
CREATE SCHEMA is_$layout;
SET search_path = is_$layout;
CREATE TABLE items (id int PRIMARY KEY, n int, body text) DISTRIBUTE BY (id) WITH (contiguous = $layout);
CREATE INDEX ON items (n);
INSERT INTO items SELECT g, abs(hashtext(g::text) % $rows), md5(g::text) FROM generate_series(1, $rows) g;
CREATE TABLE readings (robot int, at timestamp NOT NULL, n int)
  TIMESERIES (at) DISTRIBUTE BY (robot) WITH (contiguous = $layout);
INSERT INTO readings SELECT g % 200, timestamp_secs(g), g % 977 FROM generate_series(1, $rows) g;
END
done

queries=(
  'one value of an index|SELECT * FROM items WHERE n = :k'
  '100 values of an index|SELECT count(body) FROM items WHERE n = ANY (ARRAY(SELECT :k + 997 * generate_series(1, 100)))'
  '20 rows in key order|SELECT * FROM items WHERE id > :k ORDER BY id LIMIT 20'
  '5,000 rows in key order|SELECT id FROM items WHERE id > :k ORDER BY id LIMIT 5000'
  'sum of 100,000 keys|SELECT sum(n) FROM items WHERE id BETWEEN :k AND :k + 100000'
  'newest 20 readings|SELECT * FROM readings ORDER BY at DESC LIMIT 20'
  '5,000 readings in order|SELECT n FROM readings WHERE at > timestamp_secs(:k) ORDER BY at LIMIT 5000'
  "hourly averages|SELECT date_trunc('hour', at), avg(n) FROM readings WHERE at > timestamp_secs(:k) GROUP BY 1"
  "each robot's latest reading|SELECT DISTINCT ON (robot) * FROM readings ORDER BY robot, at DESC"
  "one robot's average|SELECT avg(n) FROM readings WHERE robot = :k % 200"
)

# The first round warms up.
for round in $(seq 0 "${ROUNDS:-3}"); do
  for i in "${!queries[@]}"; do
    printf '%s\n' "\\set k random(1, $((rows / 2)))" "${queries[i]#*|}" > query.sql
    for layout in true false; do
      PGOPTIONS="-c search_path=is_$layout" bench leader -n -M prepared -f query.sql -T $((round ? 1 : 2)) |
        awk -v round="$round" 'round && $1 == "latency" {print $4}' >> "$i.$layout"
    done
  done
done

echo '| Query | Contiguous, ms | Not contiguous, ms | Ratio |'
echo '|---|--:|--:|--:|'
for i in "${!queries[@]}"; do
  awk -v name="${queries[i]%%|*}" -v a="$(median "$i.true")" -v b="$(median "$i.false")" \
    'BEGIN {printf "| %s | %.1f | %.1f | %.2f |\n", name, a, b, a / b}'
done
