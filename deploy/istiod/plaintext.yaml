# Values for Istio's istiod chart: istiod reads its configuration from Meshwright without
# TLS. Use it only where nobody can read or modify network traffic.
meshConfig:
  configSources:
    # The host is one of the authorities in the cluster record, and identifies the cluster.
    - address: xds://shop-1.edge.example:15010
    # The cluster's own Kubernetes API.
    - address: k8s://
