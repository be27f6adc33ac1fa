apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {network: net-a, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: served-nowhere, project: shop, group: prod}
spec: {app: nowhere, labels: {app: nowhere}, serviceName: nowhere, port: 80, protocol: HTTP}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: called-from-nowhere, project: shop, group: prod}
spec:
  app: web
  serviceName: web
  port: 80
  protocol: HTTP
  clients: [{name: nowhere, labels: {app: nowhere}}]
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: for-no-cluster, project: shop, group: prod}
spec:
  selector: {tier: none}
  resource:
    apiVersion: networking.istio.io/v1
    kind: DestinationRule
    metadata: {name: for-no-cluster}
    spec: {host: web.shop.svc.cluster.local}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: doubtful, project: shop, group: prod}
spec:
  clusters: [a]
  resource:
    apiVersion: networking.istio.io/v1
    kind: VirtualService
    metadata: {name: doubtful}
    spec:
      hosts: [web.shop.svc.cluster.local]
      http:
      - {route: [{destination: {host: web.shop.svc.cluster.local}}]}
      - {route: [{destination: {host: other.shop.svc.cluster.local}}]}
