# TODO: DaemonSet node-agent was skipped, because its pods have no sidecar.
# TODO: Deployment legacy was skipped, because its pods have no sidecar.
# TODO: Service alias was skipped, because it is an alias. An ExternalService can describe db.example; kind: Injected.
# TODO: Service legacy was skipped, because it selects pods without a sidecar.
# TODO: Service manual was skipped, because it has no selector that identifies an app.
# TODO: Service metrics was skipped, because its pods use several service accounts.
# TODO: Service orphan was skipped, because it selects no workload in the manifests. If an operator creates or labels
#       the Service's pods, add those pods to the manifests.
# TODO: Service syslog was skipped, because it has no TCP port.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    cache:
      labels: {app: cache}
      serviceAccount: default
    dns:
      labels: {app: dns}
      serviceAccount: dns
    dns-2:
      labels: {app: zones}
      serviceAccount: default
    once: {serviceAccount: default}
  namespace: shop
  placements:
  - apps: [cache, dns, dns-2, once]
    clusters: [shop-1]
---
# TODO: If replicas with service account default connect to these pods, set peers: allow.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cache, project: shop, group: shop}
spec:
  port: 6379
  protocol: REDIS
  authorization: audit
  targetPort: 6379
---
# TODO: Port 53 declares no protocol that Istio recognizes, so it is treated as TCP. Set protocol if it serves HTTP or
#       gRPC.
# TODO: Port 53/UDP bypasses the sidecars, so only a NetworkPolicy can protect it.
# TODO: Port 84 declares no protocol that Istio recognizes, so it is treated as TCP. Set protocol if it serves HTTP or
#       gRPC.
# TODO: Port 84 has no targetPort, because the container port "missing" is missing or differs between the pods.
# TODO: This Service is exposed outside the cluster. Allow the external callers' addresses with cidrs before you turn
#       off audit mode.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: dns, project: shop, group: shop}
spec:
  port: 53
  authorization: audit
  ports:
  - {port: 81, protocol: GRPC-WEB, targetPort: 8081}
  - {port: 82, protocol: HTTP2, targetPort: 82}
  - {port: 83, protocol: HTTP, targetPort: 83}
  - {port: 84}
  targetPort: 53
