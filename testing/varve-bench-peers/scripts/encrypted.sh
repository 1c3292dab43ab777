#!/usr/bin/env bash
# Runs the same load against a plain and an encrypted server in alternating rounds, and prints a
# Markdown table of the medians.
#
# Needs python3, pgbench and redis-benchmark. Variables: SCALE, SECONDS_EACH, REQUESTS, ROUNDS, VARVE.
set -euo pipefail

varve=${VARVE:-$(cd "$(dirname "$0")/../../.." && pwd)/varve}
seconds=${SECONDS_EACH:-3} requests=${REQUESTS:-100000} rounds=${ROUNDS:-3}
work=$(mktemp -d)
cd "$work"
trap 'kill $(jobs -p); wait; cd /; rm -rf "$work"' EXIT

free_port() {
  python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}

"$varve" -q keygen key >&2
declare -A resp pg
for server in plain encrypted; do
  resp[$server]=$(free_port) pg[$server]=$(free_port) key=()
  [ $server = plain ] || key=(--key-file key)
  VARVE_OPTS=-Xmx3g "$varve" -q -d $server "${key[@]}" serve --port "${resp[$server]}" \
    --http-port off --pg-port "${pg[$server]}" >&2 &
  until pg_isready -q -h 127.0.0.1 -p "${pg[$server]}" -U default; do
    kill -0 $!
    sleep 0.2
  done
  pgbench -h 127.0.0.1 -p "${pg[$server]}" -U default -i -q -s "${SCALE:-10}" varve 2> /dev/null
done

# rate SERVER WORKLOAD
rate() {
  case $2 in
    SET | GET)
      redis-benchmark -h 127.0.0.1 -p "${resp[$1]}" -t "$2" -n "$requests" -r 100000 -d 100 --csv |
        awk -F'"' 'END {print $4}'
      ;;
    *)
      pgbench -h 127.0.0.1 -p "${pg[$1]}" -U default -n -b "$2" -c 8 -T "$seconds" varve |
        awk '$1 == "tps" {print $3}'
      ;;
  esac
}

# The first half of the rounds is the warm-up.
median() {
  tail -n "$rounds" "$1" | sort -n | awk '{all[NR] = $1} END {print all[int((NR + 1) / 2)]}'
}

echo '| Workload | Plain | Encrypted | Share |'
echo '|---|--:|--:|--:|'
for workload in SET GET select-only tpcb-like; do
  for _ in $(seq $((2 * rounds))); do
    rate plain $workload >> plain.rates
    rate encrypted $workload >> encrypted.rates
  done
  awk -v row=$workload -v a="$(median plain.rates)" -v b="$(median encrypted.rates)" \
    'BEGIN {printf "| %s | %.0f | %.0f | %.0f %% |\n", row, a, b, 100 * b / a}'
done
