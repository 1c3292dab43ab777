#!/usr/bin/env bash
# Runs pgbench against a cluster of three nodes and against PostgreSQL with one synchronous replica,
# in alternating rounds, and prints a Markdown table of the medians.
#
# Variables: SCALE, WARMUP, SECONDS_EACH, ROUNDS, PORT (the first of three for the nodes), CASES
# (SCRIPT:NODE:CLIENTS, or none for only the loads), and those of postgresql-servers.sh.
. "$(dirname "$0")/cluster-servers.sh"

scale=${SCALE:-10} seconds=${SECONDS_EACH:-2} rounds=${ROUNDS:-3} warmup=${WARMUP:-70}
cases=${CASES:-$(echo tpcb-like:leader:{1,16} tpcb-like:forwarded:16 \
  select-only:{leader,forwarded,linearizable,stale}:16)}

mkdir -m 700 replica
[ "$(id -u)" != 0 ] || chown postgres replica
port[replica]=$(free_port)
"${owner[@]}" "$bin/pg_basebackup" -N -R -c fast -h 127.0.0.1 -p "${port[postgres]}" -U default \
  -D replica
"${owner[@]}" "$bin/pg_ctl" -s -w -D replica -l replica/log start \
  -o "-p ${port[replica]} -h 127.0.0.1 -k '' -c shared_buffers=1GB -c max_wal_size=4GB"
sql postgres -c "ALTER SYSTEM SET synchronous_standby_names = '*'" -c 'SELECT pg_reload_conf()' \
  > /dev/null
until [ "$(sql postgres -c 'SELECT sync_state FROM pg_stat_replication')" = sync ]; do sleep 0.2; done

# tps SERVER [SECONDS]
tps() {
  bench "$1" -n -b "$script" -c "$clients" -T "${2:-$seconds}" | awk '$1 == "tps" {print $3}'
}

# load SERVER: prints the seconds that it takes.
load() { bench "$1" -i -q -I dtpg -s "$scale" 2>&1 | awk '$1 == "done" {print $3}'; }

echo "Load on new servers: Varve $(load leader) s, PostgreSQL $(load postgres) s"
for _ in $(seq "$rounds"); do
  for server in leader postgres; do load $server >> $server.seconds; done
done
echo "Later loads: Varve $(median leader.seconds) s, PostgreSQL $(median postgres.seconds) s"
[ "$cases" != none ] || exit 0
sql postgres -c 'VACUUM ANALYZE'
find_roles
script=tpcb-like clients=16
echo "First 5 s of $script with $clients clients: Varve $(tps leader 5) tps, PostgreSQL $(tps postgres 5) tps"
tps leader "$warmup" > /dev/null
tps postgres > /dev/null

echo '| Workload | Node | Clients | Varve, tps | PostgreSQL, tps | Ratio |'
echo '|---|---|--:|--:|--:|--:|'
for each in $cases; do
  IFS=: read -r script node clients <<< "$each"
  find_roles
  # PostgreSQL's replica only reads, and its reads may be stale.
  case $node in
    leader) ours=leader theirs=postgres reads=off ;;
    forwarded) ours=follower theirs= reads=off ;;
    linearizable) ours=follower theirs= reads=$node ;;
    stale) ours=follower theirs=replica reads=$node ;;
  esac
  rm -f ./*.tps
  [ "$script:$node" = tpcb-like:leader ] || PGOPTIONS="-c follower_reads=$reads" tps $ours > /dev/null
  for _ in $(seq "$rounds"); do
    PGOPTIONS="-c follower_reads=$reads" tps $ours >> varve.tps
    [ -z "$theirs" ] && echo 0 >> postgres.tps || tps $theirs >> postgres.tps
  done
  awk -v row="$script | $node | $clients" -v a="$(median varve.tps)" -v b="$(median postgres.tps)" \
    'BEGIN {printf b ? "| %s | %.0f | %.0f | %.2f |\n" : "| %s | %.0f | | |\n", row, a, b, b ? a / b : 0}'
done
