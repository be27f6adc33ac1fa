# Values for Istio's istiod chart that every cluster needs. `meshwright cluster values` prints
# them together with the values of one cluster.
meshConfig:
  defaultConfig:
    proxyMetadata:
      # Sidecars answer DNS queries for the hosts of ServiceEntries. No other name server knows
      # the global names, or the Kubernetes names of services in other clusters.
      ISTIO_META_DNS_CAPTURE: "true"
