#!/bin/sh
# Starts a hub with the example fleet, and an agent for each of its two clusters. `make run` calls this
# script. Ctrl-C stops everything, and the next run starts from scratch.
set -eu
here=$(dirname "$0")
data=data/example
rest_addr=${MESHWRIGHT_REST_ADDR:-127.0.0.1:9018}

# The example must not write to the hub of the user's current context.
export MESHWRIGHT_SERVER="http://$rest_addr" MESHWRIGHT_CONTEXT= MESHWRIGHT_CONTEXTS_FILE=

if meshwright status >/dev/null 2>&1; then
  echo "A hub is already running at $rest_addr. Stop it, and try again." >&2
  exit 1
fi
rm -rf $data
mkdir -p $data

# `meshwright admin ca init` requires an encrypted store.
(umask 077 && head -c 32 /dev/urandom | base64 >$data/keys)

meshwright server --data-dir $data/hub --encryption-key-file $data/keys >$data/hub.log 2>&1 &
hub=$!

stop() {
  for cluster in shop-1 shop-2; do
    "$here/agent.sh" stop $cluster >/dev/null || true
  done
  kill $hub 2>/dev/null || true
  wait $hub || true
}
trap stop EXIT
trap 'exit 0' HUP INT TERM

until grep -qs '"node started"' $data/hub.log && meshwright status >/dev/null 2>&1; do
  if ! kill -0 $hub 2>/dev/null; then
    echo "The hub did not start. Its log, $data/hub.log, ends with:" >&2
    tail -n 5 $data/hub.log >&2
    exit 1
  fi
  sleep 0.2
done

meshwright apply -f "$here/fleet.yaml"
for cluster in shop-1 shop-2; do
  meshwright cluster add --token-only $cluster >$data/$cluster.token 2>$data/$cluster.log || {
    cat $data/$cluster.log >&2
    exit 1
  }
  "$here/agent.sh" start $cluster
done

cat <<EOT

The example is running: the frontend in cluster shop-2 may read items from the catalog in cluster shop-1.
Each cluster's agent has its configuration, and is waiting for an istiod.

In another terminal, in this directory:

  export PATH="\$PWD/bin:\$PATH" MESHWRIGHT_SERVER=$MESHWRIGHT_SERVER
  meshwright status                    # see the connected clusters
  deploy/example/agent.sh stop shop-1  # take a cluster offline; "start" brings it back
  make run-istiod                      # attach a real istiod to each agent

docs/tutorial/quickstart.md continues from here.
The web console is at $MESHWRIGHT_SERVER/ui/, and the logs are in $data.
Press Ctrl-C to stop the example.
EOT
wait $hub
