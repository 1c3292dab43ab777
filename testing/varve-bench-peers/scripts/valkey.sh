#!/bin/bash
# Server benchmarks; docs/benchmarks/server.md describes them.
# Usage: valkey.sh speed|commands|readers|collections|capacity|scripts, with valkey-server, -cli and -benchmark on the PATH.
set -euo pipefail

varve=${VARVE:-$(dirname "$0")/../../../varve}
port=${PORT:-16390}
peer_port=$((port + 1))
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

cli() { valkey-cli -p "$port" "$@"; }
info() { cli info | tr -d '\r' | grep -E "^($1):" | paste -sd' '; }

# await PORT: waits until the process started last answers there.
await() {
  until valkey-cli -p "$1" info server 2>/dev/null | tr -d '\r' | grep -x "process_id:$!" >/dev/null; do
    kill -0 $!
    sleep 0.05
  done
}

# start_varve [HEAP]
start_varve() {
  VARVE_HTTP_PORT=0 VARVE_OPTS="${1:+-Xmx$1} ${VARVE_OPTS:-}" \
    "$varve" -q -d "$work/varve" serve --port "$port" >/dev/null &
  await "$port"
}

start_valkey() {
  valkey-server --bind 127.0.0.1 --port "$peer_port" --dir "$work" --save '' \
    --appendonly yes --appendfsync always >/dev/null &
  await "$peer_port"
}

# measure PORT ARGUMENT...: prints requests per second and the 99th percentile in milliseconds.
measure() {
  valkey-benchmark --csv -p "$@" | tail -n 1 | tr -d '"' | awk -F, '{ printf "%d %.2f\n", $2, $7 }'
}

median() { sort -n "$1" | awk '{ line[NR] = $0 } END { print line[int((NR + 1) / 2)] }'; }

# run PORT COMMAND PIPELINE REQUESTS: measures the common workload.
run() { measure "$1" -c 50 -d 100 -r 100000 -t "$2" -P "$3" -n "$4"; }

# memory PID: prints the resident memory and its peak in MiB.
memory() { awk '/^VmHWM/ { peak = $2 } /^VmRSS/ { printf "%d | %d", $2 / 1024, peak / 1024 }' "/proc/$1/status"; }

# cpu PORT: prints the CPU time of a server's process and its children in microseconds.
cpu() {
  local pid
  pid=$(valkey-cli -p "$1" info server | tr -d '\r' | sed -n 's/^process_id://p')
  awk -v tick="$(getconf CLK_TCK)" '{ printf "%.0f\n", ($14 + $15 + $16 + $17) * 1000000 / tick }' "/proc/$pid/stat"
}

millis() { echo $(($(date +%s%N) / 1000000)); }

# rounds COMMAND...: measures both servers in turn. Round 0 is kept apart from the warm ones.
rounds() {
  for round in $(seq 0 "${ROUNDS:-3}"); do
    for pipeline in 16 1; do
      for test in "$@"; do
        for each in "$port" "$peer_port"; do
          local requests=$(((pipeline == 1 ? 1 : 12) * ${REQUESTS:-40000})) before
          local results=$work/$((round > 0))-$test-$pipeline-$each
          before=$(cpu "$each")
          run "$each" "$test" "$pipeline" "$requests" >>"$results"
          echo $((1000 * ($(cpu "$each") - before) / requests)) >>"$results.nanos"
        done
      done
    done
  done
}

# cold COMMAND PIPELINE: restarts Varve and loads it with short runs for five seconds from its
# launch. Prints the time until it answered, and the mean rate of all runs and of the last second's.
cold() {
  local began full
  read -r full _ < <(median "$work/1-$1-$2-$port")
  began=$(millis)
  start_varve
  local pid=$! ready=$(($(millis) - began))
  while [ $(($(millis) - began)) -lt 5000 ]; do
    echo "$(run "$port" "$1" "$2" $((full / 5))) $(($(millis) - began))"
  done | awk -v name="$1" -v pipeline="$2" -v ready="$ready" -v full="$full" '
    { runs++; time += 1 / $1 }
    $3 > 4000 { late++; lateTime += 1 / $1 }
    END { printf "| `%s` | %d | %.1f | %d %% | %d %% |\n", toupper(name), pipeline, ready / 1000,
      100 * runs / time / full, 100 * late / lateTime / full }'
  kill "$pid"
  wait "$pid" || true
}

speed() {
  start_varve
  local pid=$!
  start_valkey
  local peer_pid=$! fixed growing
  read -ra fixed <<<"${TESTS-set get hset zadd}"
  read -ra growing <<<"${LATER_TESTS-incr lpush}"
  rounds "${fixed[@]}"
  local resident="| ${fixed[*]} | $(memory "$pid") | $(memory "$peer_pid") |"
  rounds "${growing[@]}"
  echo '| Command | Pipeline | Varve, requests/s | p99, ms | CPU, µs | Valkey, requests/s | p99, ms | CPU, µs | Ratio of rates | Valkey ÷ Varve, CPU | Ratio in the first round |'
  echo '|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|'
  for pipeline in 1 16; do
    for test in "${fixed[@]}" "${growing[@]}"; do
      results=$work/1-$test-$pipeline
      echo "$test $pipeline $(median "$results-$port") $(median "$results-$port.nanos")" \
        "$(median "$results-$peer_port") $(median "$results-$peer_port.nanos")" \
        "$(median "$work/0-$test-$pipeline-$port") $(median "$work/0-$test-$pipeline-$peer_port")"
    done
  done | awk '{ printf "| `%s` | %d | %d | %.1f | %.1f | %d | %.1f | %.1f | %.2f | %.2f | %.2f |\n",
    toupper($1), $2, $3, $4, $5 / 1000, $6, $7, $8 / 1000, $3 / $6, $8 / $5, $9 / $11
    rate += log($3 / $6); cpu += log($8 / $5); first += log($9 / $11) }
    END { printf "| geometric mean | | | | | | | | %.2f | %.2f | %.2f |\n", exp(rate / NR), exp(cpu / NR), exp(first / NR) }'
  printf '\n| Resident MiB after | Varve | peak | Valkey | peak |\n|---|--:|--:|--:|--:|\n%s\n' "$resident"
  [ ${#growing[@]} = 0 ] || echo "| ${growing[*]} | $(memory "$pid") | $(memory "$peer_pid") |"
  kill "$pid" "$peer_pid"
  wait
  [ -n "${COLD_TESTS-set get}" ] || return 0
  printf '\n| Command | Pipeline | First reply, s | Speed until second 5 | In second 5 |\n|---|--:|--:|--:|--:|\n'
  for test in ${COLD_TESTS-set get}; do
    cold "$test" 1
    cold "$test" 16
  done
}

# fill SIZE: creates a hash, a set, a sorted set and a list of SIZE elements.
fill() {
  for command in "hset h$1" "sadd s$1" "zadd z$1" "rpush l$1"; do
    awk -v command="$command" -v size="$1" 'BEGIN {
      for (i = 0; i < size; i++) {
        if (i % 500 == 0) printf "\n%s", command
        printf " %012d", i
        if (command ~ /^[hz]/) printf " %012d", i
      }
      print ""
    }'
  done | cli --pipe >/dev/null
}

# reads PORT: appends a rate and a 99th percentile for each kind of read to its file.
reads() {
  local requests=${REQUESTS:-20000} scripts
  measure "$1" -c 16 -n $((requests / 10)) sintercard 2 s1000 s2000 >>"$work/$2-sintercard"
  measure "$1" -c 16 -n $((20 * requests)) -P 16 -r 1000 hget h1000 __rand_int__ >>"$work/$2-hget"
  valkey-benchmark -p "$1" -c 2 -l eval 'for i = 1, 200 do redis.call("hget", "h1000", i) end' 0 >/dev/null &
  scripts=$!
  measure "$1" -c 16 -n "$requests" -r 1000 hget h1000 __rand_int__ >>"$work/$2-scripts"
  kill "$scripts"
  wait "$scripts" || true
}

# The server has one event loop for two cores, so it is told of four to get a second.
readers() {
  for server in 2 4 valkey; do
    if [ $server = valkey ]; then
      port=$peer_port && start_valkey
    else
      VARVE_OPTS="-XX:ActiveProcessorCount=$server ${VARVE_OPTS:-}" start_varve
    fi
    local pid=$!
    fill 1000
    fill 2000
    for round in $(seq -2 "${ROUNDS:-3}"); do reads "$port" "$((round > 0))-$server"; done
    kill "$pid"
    wait "$pid" || true
    rm -rf "$work/varve"
  done
  printf '| Reads per second (p99 in ms) | One event loop | Two | Valkey |\n|---|--:|--:|--:|\n'
  for kind in sintercard hget scripts; do
    for server in 2 4 valkey; do median "$work/1-$server-$kind"; done |
      awk -v kind=$kind '{ row = row sprintf(" %d (%.1f) |", $1, $2) } END { print "| " kind " |" row }'
  done
}

collections() {
  start_varve 2g
  fill 1000
  fill 1000000
  echo 'small/s p99 large/s p99 cost command'
  for command in 'hget hN R' 'hset hN R R' 'sismember sN R' 'zscore zN R' 'zadd zN R R' \
    'zrank zN R' 'srandmember sN' 'zrandmember zN' 'lindex lN M' 'rpoplpush lN lN'; do
    for size in 1000 1000000 1000 1000000; do
      words=$(sed "s/N/$size/g; s/M/$((size / 2))/; s/R/__rand_int__/g" <<<"$command")
      # shellcheck disable=SC2086
      measure "$port" -c 50 -n "${REQUESTS:-50000}" -r "$size" $words
    done | tail -n 2 | paste -sd' ' | awk -v name="$command" '{ printf "%s %.2f %s\n", $0, $1 / $3, name }'
  done
}

capacity() {
  ulimit -n 16384
  start_varve 256m
  for _ in $(seq 10000); do
    exec {idle}<>"/dev/tcp/127.0.0.1/$port"
  done
  # The clients must not inherit the idle sockets, so a subshell keeps them.
  sleep 3600 &
  for descriptor in $(seq $((idle - 9999)) "$idle"); do
    exec {descriptor}>&-
  done
  local keys=${KEYS:-2100000}
  SECONDS=0
  head -c $((keys * 768)) /dev/urandom | base64 -w 1024 |
    awk '{ printf "set key:%012d %s\n", NR - 1, $0 }' | cli --pipe --pipe-timeout 0 | tail -n 1
  echo "loaded in $SECONDS s"
  echo "get $(measure "$port" -c 50 -n 100000 -r "$keys" -t get)"
  echo "set $(measure "$port" -c 50 -n 100000 -r "$keys" -t set -d 1024)"
  info 'connected_clients|db0|disk_bytes|heap_max|total_error_replies|evicted_clients'
  grep -E 'RssAnon|RssFile' "/proc/$(info process_id | cut -d: -f2)/status"
}

scripts() {
  start_varve 2g
  start_valkey
  local jobs=${JOBS:-20000} before
  node "$(dirname "$0")/bullmq.cjs" "$port" $((6 * jobs)) # Warms up the JIT compiler.
  for _ in $(seq "${ROUNDS:-3}"); do
    for each in "$port" "$peer_port"; do
      before=$(cpu "$each")
      node "$(dirname "$0")/bullmq.cjs" "$each" "$jobs"
      echo $((($(cpu "$each") - before) / jobs)) >>"$work/cpu-$each"
    done
  done
  echo 'microseconds of CPU time per job: varve valkey ratio'
  echo "$(median "$work/cpu-$port") $(median "$work/cpu-$peer_port")" | awk '{ printf "%s %.2f\n", $0, $1 / $2 }'
}

commands() {
  start_varve 2g
  start_valkey
  python3 "$(dirname "$0")/commands.py" "$port" "$peer_port"
}

case ${1:-} in
  speed | commands | readers | collections | capacity | scripts) "$1" ;;
  *) echo "usage: $0 speed|commands|readers|collections|capacity|scripts" >&2 && exit 2 ;;
esac
