# Values for Istio's istiod chart that every cluster requires. `meshwright cluster values` prints them
# together with the cluster-specific values.
meshConfig:
  # How long proxies wait before they retry a DNS name that did not resolve. With Istio's default, an
  # east-west gateway would take up to a minute to discover a new Service.
  dnsRefreshRate: 2s
  defaultConfig:
    proxyMetadata:
      # Sidecars answer DNS queries for ServiceEntry hosts. No other DNS server can resolve the global names, or
      # the Kubernetes names of services in other clusters.
      ISTIO_META_DNS_CAPTURE: "true"
      # Proxies receive a new root certificate immediately, instead of with their next workload certificate.
      PROXY_CONFIG_XDS_AGENT: "true"
env:
  # Without this, istiod ignores any update of its CA that adds or removes a root certificate.
  ISTIO_MULTIROOT_MESH: "true"
  # Sidecars accept TLS connections from other trust domains under the same root CA. Access is controlled by
  # the authorization policies, which specify each client's trust domain. See "Trust domains" in
  # docs/tasks/cluster.md#how-clusters-work.
  PILOT_SKIP_VALIDATE_TRUST_DOMAIN: "true"
