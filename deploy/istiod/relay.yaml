# Values for Istio's istiod chart: istiod reads its configuration from the relay in its own
# cluster.
meshConfig:
  configSources:
    # The Service of the Helm chart meshwright-relay, which admits only istiods.
    - address: xds://relay.istio-system.svc:15010
    # The cluster's own Kubernetes API.
    - address: k8s://
