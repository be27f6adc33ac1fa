
# These defaults are the only difference between the charts of the tests and Istio's own.

# Upstream Envoy lacks three filters of Istio's proxy.
env: { PILOT_ENABLE_METADATA_EXCHANGE: "false", PILOT_ENABLE_ALPN_FILTER: "false" }
telemetry: { enabled: false }
# All pods must fit on a node with two processors.
resources: { requests: { cpu: 150m, memory: 256Mi } }
# Each worker of Envoy has its own connections. An idle worker could keep a connection that is
# still subject to an earlier policy, and use it long after the other worker's calls have changed.
meshConfig: { defaultConfig: { concurrency: 1 } }
