# Sourced by the benchmarks against PostgreSQL. Starts both servers on the loopback interface, with
# a sync for every commit, and stops them on exit. The working directory is then a temporary one.
#
# Needs python3 and PostgreSQL's server programs; as root, it runs them as the user postgres.
# Variables: PG_BIN, VARVE, VARVE_OPTS, TMPDIR. A script may first define start_varve, which must
# exec a server with the PostgreSQL port ${port[varve]}, and may set $buffers for PostgreSQL.
set -euo pipefail

scripts=$(cd "$(dirname "$0")" && pwd)
varve=${VARVE:-$scripts/../../../varve}
bin=${PG_BIN:-$(pg_config --bindir)}
work=$(mktemp -d)
owner=()
mkdir "$work/postgres"
if [ "$(id -u)" = 0 ]; then
  chmod 755 "$work"
  chown postgres "$work/postgres"
  owner=(runuser -u postgres --)
fi
cd "$work"

stop() {
  [ -z "${varve_pid:-}" ] || { kill "$varve_pid" && wait "$varve_pid"; } || true
  "${owner[@]}" "$bin/pg_ctl" -s -D postgres -m immediate stop || true
  [ ! -d replica ] || "${owner[@]}" "$bin/pg_ctl" -s -D replica -m immediate stop || true
  cd / && rm -rf "$work"
}
trap stop EXIT

free_port() {
  python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}

declare -A port=([varve]=$(free_port) [postgres]=$(free_port))
if [ "$(type -t start_varve)" = function ]; then
  start_varve >&2 &
else
  VARVE_OPTS=${VARVE_OPTS:--Xmx3g} "$varve" -q -d varve serve --port 0 --http-port off \
    --pg-port "${port[varve]}" >&2 &
fi
varve_pid=$!
"${owner[@]}" "$bin/initdb" -N -A trust -U default -E UTF8 --no-locale postgres > /dev/null
"${owner[@]}" "$bin/pg_ctl" -s -w -D postgres -l postgres/log start \
  -o "-p ${port[postgres]} -h 127.0.0.1 -k '' -c shared_buffers=${buffers:-1GB} -c max_wal_size=4GB"
until "$bin/pg_isready" -q -h 127.0.0.1 -p "${port[varve]}" -U default; do
  kill -0 "$varve_pid"
  sleep 0.2
done

# bench SERVER OPTION...
bench() {
  "$bin/pgbench" -h 127.0.0.1 -p "${port[$1]}" -U default "${@:2}" postgres
}

# sql SERVER OPTION...
sql() {
  PGOPTIONS='-c client_min_messages=warning' "$bin/psql" -XqAt -v ON_ERROR_STOP=1 -h 127.0.0.1 \
    -p "${port[$1]}" -U default "${@:2}" postgres
}

# median FILE: the median of its lines.
median() {
  sort -n "$1" | awk '{all[NR] = $1} END {print all[int((NR + 1) / 2)]}'
}

# begin_table TITLE UNIT: starts a table of the first round and the later ones. The unit is tps or ms.
begin_table() {
  unit=$2
  echo "| $1 | First round: Varve, $unit | PostgreSQL | Ratio | Warm: Varve, $unit | PostgreSQL | Ratio |"
  echo '|---|--:|--:|--:|--:|--:|--:|'
}

# add_row LABEL NAME: takes the rounds from the files varve.NAME and postgres.NAME, and deletes them.
# A ratio is Varve's speed as a multiple of PostgreSQL's.
add_row() {
  awk -v row="$1" -v unit="$unit" -v a="$(head -n 1 "varve.$2")" -v b="$(head -n 1 "postgres.$2")" \
    -v c="$(median <(sed 1d "varve.$2"))" -v d="$(median <(sed 1d "postgres.$2"))" '
    function ratio(ours, theirs) { return unit == "ms" ? theirs / ours : ours / theirs }
    BEGIN {printf "| %s | %.0f | %.0f | %.2f | %.0f | %.0f | %.2f |\n", row, a, b, ratio(a, b), c, d, ratio(c, d)}' |
    tee -a rows
  rm "varve.$2" "postgres.$2"
}

end_table() {
  awk -F '|' '{first += log($5); warm += log($8)}
    END {printf "| geometric mean | | | %.2f | | | %.2f |\n", exp(first / NR), exp(warm / NR)}' rows
}
