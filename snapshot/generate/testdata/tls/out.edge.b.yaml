apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-alias-ew6mdxszjpuh3bie
  namespace: shop
spec:
  addresses:
  - 240.241.103.174
  exportTo:
  - .
  hosts:
  - vault.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: unused
    number: 1
    protocol: TCP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-mq3ju2qd7je6g2of
  namespace: shop
spec:
  addresses:
  - 240.241.103.174
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-1
    network: net-a
    ports:
      tls-8200: 15443
  exportTo:
  - .
  hosts:
  - vault.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tls-8200
    number: 8200
    protocol: TLS
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-mq3ju2qd7je6g2of
  namespace: shop
spec:
  exportTo:
  - .
  host: vault.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    outlierDetection:
      consecutive5xxErrors: 0
      consecutiveGatewayErrors: 5
      consecutiveLocalOriginFailures: 2
      maxEjectionPercent: 100
      minHealthPercent: 1
      splitExternalLocalOriginErrors: true
    portLevelSettings:
    - connectionPool:
        tcp:
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 8200
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8200_.remote_.vault.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-alias-ew6mdxszjpuh3bie
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - vault.shop.svc.cluster.local
  tls:
  - match:
    - port: 8200
      sniHosts:
      - vault.shop.svc.cluster.local
    route:
    - destination:
        host: vault.shop.mesh.internal
        port:
          number: 8200
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-mq3ju2qd7je6g2of
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: vault.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
