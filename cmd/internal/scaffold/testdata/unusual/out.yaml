# TODO: All pods that run as one of these service accounts have the same access, because they can't be told apart:
#       default.
# TODO: Service alias was skipped, because it is an alias. An ExternalService can describe db.example; kind: Injected.
# TODO: Service legacy was skipped, because it selects pods without a sidecar.
# TODO: Service manual was skipped, because it has no selector that identifies an app.
# TODO: Service metrics was skipped, because its pods use several service accounts.
# TODO: Service orphan was skipped, because it selects no workload in the manifests. If an operator creates or labels
#       the Service's pods, add those pods to the manifests.
# TODO: Service syslog was skipped, because it has no TCP port.
# TODO: These workloads were skipped, because their pods have no sidecar: DaemonSet node-agent, Deployment legacy.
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
# TODO: If replicas with service account default connect to these pods, set callsBetweenReplicas: allow.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cache, project: shop, group: shop}
spec:
  port: 6379
  protocol: REDIS
  authorization: audit
  targetPort: 6379
---
# TODO: Port 53/UDP bypasses the sidecars, so only a NetworkPolicy can protect it.
# TODO: Port 84 was left out, because no pod has the container port that it names. If a container is injected for it,
#       add the port.
# TODO: This Service is exposed outside the cluster. Before you turn off audit mode, allow the external callers'
#       addresses with cidrs and plaintext: true.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: dns, project: shop, group: shop}
spec:
  ports:
  - {port: 53, targetPort: 53}
  - {port: 81, protocol: GRPC-WEB, targetPort: 8081}
  - {port: 82, protocol: HTTP2, targetPort: 82}
  - {port: 83, protocol: HTTP, targetPort: 83}
  authorization: audit
# warning: Service metrics was skipped and stays unprotected, because its pods use several service accounts
# warning: Service legacy was skipped and stays unprotected, because it selects pods without a sidecar
# warning: Service syslog was skipped and stays unprotected, because it has no TCP port
# warning: Service alias was skipped and stays unprotected, because it is an alias. An ExternalService can describe db.example; kind: Injected
# warning: Service manual was skipped and stays unprotected, because it has no selector that identifies an app
# warning: Service orphan was skipped and stays unprotected, because it selects no workload in the manifests. If an operator creates or labels the Service's pods, add those pods to the manifests
# warning: apps cache, dns-2 and once can't be told apart, because they all run as service account default. Set serviceAccountName to cache in StatefulSet cache; dns-2 in StatefulSet dns; once in Job once. With --patch, this command writes these changes for kustomize
