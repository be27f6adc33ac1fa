#!/bin/sh
# Starts or stops the agent of one cluster of `make run`. Stopping an agent simulates a cluster that is offline.
set -eu
data=data/example

usage() {
  echo "usage: $0 start|stop shop-1|shop-2" >&2
  exit 2
}

[ $# = 2 ] || usage
cluster=$2
pid_file=$data/$cluster.pid
log=$data/$cluster.log

# The agent serves xDS at the first address. `make run-istiod` starts an istiod whose monitoring port is the second.
case $cluster in
shop-1) xds_addr=${SHOP_1_XDS_ADDR:-127.0.0.1:15031} istiod_addr=${SHOP_1_ISTIOD_ADDR:-127.0.0.1:15041} ;;
shop-2) xds_addr=${SHOP_2_XDS_ADDR:-127.0.0.1:15032} istiod_addr=${SHOP_2_ISTIOD_ADDR:-127.0.0.1:15042} ;;
*) usage ;;
esac

start() {
  if [ ! -f "$data/$cluster.token" ]; then
    echo "The example is not running in this directory. Start it with: make run" >&2
    exit 1
  fi
  if [ -f "$pid_file" ]; then
    echo "The agent of $cluster is already running."
    return
  fi

  # The subshell removes the PID file when the agent exits, so that the file never names another process.
  # It ignores signals, because stop waits until the file is gone.
  : >"$log"
  touch "$pid_file"
  (
    trap '' HUP INT TERM
    meshwright agent --hub "${MESHWRIGHT_XDS_TLS_ADDR:-127.0.0.1:15012}" --join-token-file "$data/$cluster.token" \
      --data-dir "$data/$cluster" --xds-addr "$xds_addr" --http-addr 127.0.0.1:0 --istiod "http://$istiod_addr" &
    echo $! >"$pid_file"
    wait $! || true
    rm -f "$pid_file"
  ) >>"$log" 2>&1 </dev/null &

  until [ -s "$pid_file" ] && grep -q '"serving xDS"' "$log"; do
    if [ ! -f "$pid_file" ]; then
      echo "The agent of $cluster did not start. Its log, $log, ends with:" >&2
      tail -n 5 "$log" >&2
      exit 1
    fi
    sleep 0.2
  done
  echo "The agent of $cluster is running, and serves xDS at $xds_addr."
}

stop() {
  if [ -s "$pid_file" ] && kill "$(cat "$pid_file")" 2>/dev/null; then
    while [ -f "$pid_file" ]; do sleep 0.1; done
  fi
  rm -f "$pid_file"
  echo "The agent of $cluster is stopped."
}

case $1 in
start | stop) $1 ;;
*) usage ;;
esac
