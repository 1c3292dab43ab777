#!/usr/bin/env bash
# Runs pgbench on distributed and on ordinary tables of one cluster, in alternating rounds, and
# prints a Markdown table of the medians. The cluster has three nodes and three data shards.
#
# Variables: SCALE, WARMUP, SECONDS_EACH, ROUNDS, PORT (the first of three for the nodes), CASES
# (SCRIPT:CLIENTS), and those of postgresql-servers.sh.
shards=3
. "$(dirname "$0")/cluster-servers.sh"

scale=${SCALE:-10} seconds=${SECONDS_EACH:-4} rounds=${ROUNDS:-3} warmup=${WARMUP:-90}

# within SCHEMA OPTION...
within() { PGOPTIONS="-c search_path=$1" bench leader "${@:2}"; }

# tps SCHEMA [SECONDS]
tps() {
  local schema=$1 source=(-b "$script")
  [ "$script" != one-branch ] || schema=$1_branch source=(-f one-branch.sql -s "$scale")
  within "$schema" -n -M prepared "${source[@]}" -c "$clients" -T "${2:-$seconds}" |
    awk '$1 == "tps" {print $3}'
}

# TPC-B with the account and the teller of the transaction's branch.
cat > one-branch.sql << 'END'
\set bid random(1, :scale)
\set aid (:bid - 1) * 100000 + random(1, 100000)
\set tid (:bid - 1) * 10 + random(1, 10)
\set delta random(-5000, 5000)
BEGIN;
UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE bid = :bid AND aid = :aid;
SELECT abalance FROM pgbench_accounts WHERE bid = :bid AND aid = :aid;
UPDATE pgbench_tellers SET tbalance = tbalance + :delta WHERE bid = :bid AND tid = :tid;
UPDATE pgbench_branches SET bbalance = bbalance + :delta WHERE bid = :bid;
INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) VALUES (:tid, :bid, :aid, :delta, CURRENT_TIMESTAMP);
END;
END

for schema in plain_branch spread_branch; do
  sql leader -c "CREATE SCHEMA $schema"
  within $schema -i -q -I t
  for each in accounts:bid,aid tellers:bid,tid branches:bid; do
    sql leader -c "ALTER TABLE $schema.pgbench_${each%:*} ADD PRIMARY KEY (${each#*:})"
  done
done
for schema in plain spread; do
  sql leader -c "CREATE SCHEMA $schema"
  within $schema -i -q -I tp
done
for each in accounts:aid tellers:tid branches:bid history:aid; do
  sql leader -c "ALTER TABLE spread.pgbench_${each%:*} DISTRIBUTE BY (${each#*:})"
  sql leader -c "ALTER TABLE spread_branch.pgbench_${each%:*} DISTRIBUTE BY (bid)"
done
for schema in {plain,spread}{,_branch}; do within $schema -i -q -I g -s "$scale"; done
clients=16
for script in tpcb-like one-branch; do
  tps spread $((warmup * 3 / 4)) > /dev/null
  tps plain $((warmup / 4)) > /dev/null
done

echo '| Workload | Clients | Distributed, tps | Ordinary, tps | Ratio |'
echo '|---|--:|--:|--:|--:|'
for each in ${CASES:-one-branch:1 one-branch:16 tpcb-like:1 tpcb-like:16 simple-update:16}; do
  IFS=: read -r script clients <<< "$each"
  rm -f ./*.tps
  for _ in $(seq "$rounds"); do
    for schema in spread plain; do tps $schema >> $schema.tps; done
  done
  awk -v row="$script | $clients" -v a="$(median spread.tps)" -v b="$(median plain.tps)" \
    'BEGIN {printf "| %s | %.0f | %.0f | %.2f |\n", row, a, b, a / b}'
done

[ "$(sql leader -c 'SELECT sum(abalance) = (SELECT sum(delta) FROM spread.pgbench_history)
  FROM spread.pgbench_accounts')" = t ] || { echo 'The balances do not match the history.' >&2 && exit 1; }
