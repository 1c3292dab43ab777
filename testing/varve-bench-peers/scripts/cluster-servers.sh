# Like postgresql-servers.sh, with a cluster of three nodes. A script may first set $shards.
first_port=${PORT:-7400}
start_varve() {
  export VARVE_OPTS=${VARVE_OPTS:--Xms1g -Xmx1g}
  exec "$varve" -d varve cluster local --port "$first_port" \
    --http-port off --pg-port "${port[varve]}" ${shards:+--shards "$shards"} > cluster.log 2>&1
}
. "$(dirname "$0")/postgresql-servers.sh"

# Sets the ports of the leader and of a follower, and fails unless there are both.
find_roles() {
  local node found=
  for node in 0 1 2; do
    port[node]=$((port[varve] + node))
    case $(sql node -c 'SHOW in_hot_standby' 2> /dev/null) in
      off) port[leader]=${port[node]} found+=l ;;
      on) port[follower]=${port[node]} found+=f ;;
    esac
  done
  [[ $found =~ ^(lff|flf|ffl)$ ]]
}
until grep -q '^cluster ready' cluster.log && find_roles; do
  kill -0 "$varve_pid"
  sleep 0.2
done
