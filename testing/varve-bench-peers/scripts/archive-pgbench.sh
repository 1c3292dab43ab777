#!/usr/bin/env bash
# Runs pgbench in alternating rounds against two servers, one of which archives its log to SeaweedFS
# each second. Then kills that one under load, restores it, and prints the time that is missing.
#
# Needs weed on the PATH. Variables: SCALE, WARMUP, SECONDS_EACH, ROUNDS, and those of
# postgresql-servers.sh.
. "$(dirname "$0")/postgresql-servers.sh"
trap 'kill -9 ${archiving:-} ${weed:-} 2> /dev/null || true; stop' EXIT

ports=()
for part in master volume filer s3; do
  port[$part]=$(free_port) port[$part.grpc]=$(free_port)
  ports+=("-$part.port=${port[$part]}" "-$part.port.grpc=${port[$part.grpc]}")
done
mkdir objects
echo '{"identities": [{"name": "bench", "actions": ["Admin"],
  "credentials": [{"accessKey": "bench", "secretKey": "bench"}]}]}' > users.json
weed server -ip=127.0.0.1 -dir=objects -s3 -s3.config=users.json -s3.port.iceberg=0 \
  -master.peers=none -volume.max=100 "${ports[@]}" > weed.log 2>&1 &
weed=$!
until (: < "/dev/tcp/127.0.0.1/${port[s3]}") 2> /dev/null; do kill -0 $weed; sleep 0.2; done
weed shell -master "127.0.0.1:${port[master]}.${port[master.grpc]}" \
  <<< 's3.bucket.create -name bench' >> weed.log 2>&1
export VARVE_S3_ENDPOINT=http://127.0.0.1:${port[s3]} VARVE_S3_REGION=us-east-1 \
  VARVE_S3_ACCESS_KEY_ID=bench VARVE_S3_SECRET_ACCESS_KEY=bench

port[archiving]=$(free_port)
VARVE_OPTS=${VARVE_OPTS:--Xmx3g} "$varve" -q -d archiving serve --port 0 --http-port off \
  --pg-port "${port[archiving]}" --backup-dir s3://bench --set backup-interval=1d \
  --set archive-interval=1s >&2 &
archiving=$!
until sql archiving -c '' 2> /dev/null; do kill -0 $archiving; sleep 0.2; done

# tps SERVER SECONDS
tps() { bench "$1" -n -M prepared -c 8 -j 2 -T "$2" | awk '$1 == "tps" {print $3}'; }

for server in varve archiving; do
  bench $server -i -q -s "${SCALE:-10}" 2> /dev/null
  tps $server "${WARMUP:-45}" > /dev/null
done
for _ in $(seq "${ROUNDS:-7}"); do
  for server in varve archiving; do
    tps $server "${SECONDS_EACH:-8}" >> $server.tps
    sleep 1.5 # The last round of archiving must not slow the other server.
  done
done
for server in varve archiving; do
  echo "$server: $(median $server.tps) tps, of" $(cut -d. -f1 $server.tps)
done

tps archiving 60 > /dev/null 2>&1 &
sleep 8
killed=$(date +%s.%N)
kill -9 $archiving
"$varve" -q -d restored restore s3://bench/scheduled
"$varve" -q -d restored sql \
  "SELECT $killed - extract(epoch FROM max(mtime)) AS seconds_lost FROM pgbench_history"
