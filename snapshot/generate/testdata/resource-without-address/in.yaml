# istiod allocates no address for a ServiceEntry of a config source.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements: [{apps: [pay, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: db, project: shop, group: prod}
spec:
  clusters: [a]
  resource:
    apiVersion: networking.istio.io/v1
    kind: ServiceEntry
    metadata: {name: db}
    spec: {hosts: [db.example.com], resolution: DNS, ports: [{number: 5432, name: tcp, protocol: TCP}]}
