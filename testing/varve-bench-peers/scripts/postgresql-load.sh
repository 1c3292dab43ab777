#!/usr/bin/env bash
# Times `pgbench -i` and COPY on Varve and PostgreSQL in alternating rounds, and prints a Markdown
# table.
#
# Variables: SCALE, ROWS, ROUNDS, CASES, and those of postgresql-servers.sh. The vector cases need
# pgvector, and are skipped without it.
. "$(dirname "$0")/postgresql-servers.sh"

scale=${SCALE:-10} rows=${ROWS:-1000000} rounds=${ROUNDS:-4}
cases=${CASES:-$(echo narrow:{text,csv,binary}:none narrow:text:{key,indexes} \
  wide:{text,csv,binary}:none wide:text:indexes vector:{text,binary}:key)}

wide_columns= wide_values=
for i in 1 2 3 4 5; do
  wide_columns+=", n$i bigint, d$i numeric(12, 2), f$i float8, t$i timestamp, s$i text"
  wide_values+=", i::bigint * 104729 * $i, (i % 99991 * $i / 100.0)::numeric(12, 2),
    (i % 9973 * $i)::float8 / 8, timestamp '2025-01-01' + i * interval '$i seconds',
    'text, ' || md5((i + $i)::text)"
done
declare -A columns=(
  [narrow]='id int, customer int, name text'
  [wide]="id int, customer int, name text $wide_columns"
  [vector]='id int, customer int, name text, embedding vector(784)')
declare -A values=(
  [narrow]=
  [wide]=$wide_values
  [vector]=', (SELECT array_agg((i * 31 + d * d) % 256) FROM generate_series(1, 784) d)::vector')
declare -A count=([narrow]=$rows [wide]=$((rows / 10)) [vector]=$((rows / 100)))
declare -A indexes=(
  [none]=
  [key]='ALTER TABLE loaded ADD PRIMARY KEY (id)'
  [indexes]='ALTER TABLE loaded ADD PRIMARY KEY (id); CREATE INDEX ON loaded (customer);
    CREATE UNIQUE INDEX ON loaded (name)')

# timed SERVER COMMAND...: appends the command's milliseconds to the server's file. The pause lets
# the other server finish its background writes.
timed() {
  sleep 0.5
  local start=$EPOCHREALTIME
  "${@:2}"
  echo $(((${EPOCHREALTIME/[.,]/} - ${start/[.,]/}) / 1000)) >> "$1.ms"
}

initialize() {
  bench "$1" -i -q -s "$scale" 2> report || { cat report >&2 && exit 1; }
}

begin_table Load ms
for _ in $(seq "$rounds"); do
  for server in varve postgres; do timed $server initialize $server; done
done
add_row "\`pgbench -i -s $scale\`" ms

for each in $cases; do
  IFS=: read -r shape format indexed <<< "$each"
  if [ "$shape" = vector ]; then
    sql postgres -c 'CREATE EXTENSION IF NOT EXISTS vector' || continue
  fi
  if [ ! -e "$shape.$format" ]; then
    sql postgres -c "COPY (SELECT i, (i::bigint * 7919 % 100003)::int, left(md5(i::text), 16)
      ${values[$shape]} FROM generate_series(1, ${count[$shape]}) i) TO STDOUT (FORMAT $format)" \
      > "$shape.$format"
  fi
  for _ in $(seq "$rounds"); do
    for server in varve postgres; do
      sql $server -c "CREATE TABLE loaded (${columns[$shape]}); ${indexes[$indexed]}"
      timed $server sql $server -c "\\copy loaded FROM '$shape.$format' (FORMAT $format)"
      sql $server -c 'SELECT count(*), sum(id), sum(customer), max(name) FROM loaded' \
        -c 'DROP TABLE loaded' > $server.sum
    done
    cmp varve.sum postgres.sum
  done
  add_row "\`COPY\`, $shape, $format, ${indexed/none/no index}" ms
done
end_table
