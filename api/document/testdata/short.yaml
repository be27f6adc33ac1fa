apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: acme/center
  labels: {core: ""}
spec:
  trustDomain: cluster.local
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: shop-1
  description: "yes"
  labels: {tier: shop}
spec:
  delivery: xds
  gateways:
  - name: eastwestgateway
    addresses: [192.0.2.1]
    role: eastwest
  - name: in
    addresses: [192.0.2.2]
    namespace: gateways
    ports: {https: 8443}
    role: ingress
  network: shop-1
  trustDomain: cluster.local
---
apiVersion: meshwright.io/v1
kind: Project
metadata: {name: shop}
spec:
  namespaces: [shop]
---
apiVersion: meshwright.io/v1
kind: LogicalCloud
metadata: {name: cloud}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: store~v2~old}
spec:
  namespace: default
  placements:
  - apps: [report]
    clusters: [shop-1]
    emco:
      clusters:
      - {clusterLabel: core, clusterProvider: acme}
      - {cluster: center, clusterProvider: acme}
      placementIntent: generic/report
  emco: {logicalCloud: cloud}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    batch: {serviceAccount: jobs}
    catalog:
      labels: {name: catalog, release: prod}
    cron: {}
    probe:
      labels: {name: probe}
      serviceAccount: '*'
    stock: {serviceAccount: inventory}
    till: {serviceAccount: '*'}
  namespace: shop
  placements:
  - apps: [catalog, stock]
    clusters: [shop-1, acme/center]
  - apps: [till, frontend]
    selector: {tier: shop}
---
apiVersion: meshwright.io/v1
kind: Service
metadata:
  name: catalog
  project: shop
  group: prod
  labels: {meshwright.io/set: shop}
spec:
  port: 8080
  protocol: HTTP
  clients:
  - name: blocked
    allow: []
  - name: frontend
    allow: ['* /health', GET /items, GET /items/*, POST /cart]
    deny:
    - DELETE *
    - name: secret
      description: |
        Two
        lines
      methods: [GET]
      paths: [/items/secret]
    - ports: [9090]
  - {name: report, project: default, group: store~v2~old}
  - name: stock
    labels: {name: stock, release: prod}
    allow:
    - methods: [GET, HEAD]
      emco:
        emptyLists: [url]
    emco: {access: implied, serviceName: stock}
  - name: batch
    emco:
      access: all
      ignoredRules: [GET /]
  - till
  - name: guest
    app: till
    cidrs: [10.0.0.0/8]
  routes:
  - name: patient
    timeout: 30s
    emco:
      labels: {team: web}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web~inventory, project: shop, group: prod}
spec:
  app: stock
  labels: {name: stock}
  port: 9000
  protocol: TCP
  authorization: open
  serviceName: db
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: pay.example.com, project: shop, group: prod}
spec:
  app: till
  port: 443
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: limit, project: shop, group: prod}
spec:
  clusters: [shop-1]
  selector: {tier: dc}
  resource:
    apiVersion: networking.istio.io/v1alpha3
    kind: EnvoyFilter
    metadata: {name: limit}
    spec: {"<<": null, big: 9007199254740993, "on": "1", ratio: 0.5}
---
apiVersion: meshwright.io/v1
kind: RoleBinding
metadata: {name: readers}
spec:
  project: shop
  role: viewer
  subjects:
  - {group: ops}
---
apiVersion: meshwright.io/v1
kind: Generator
metadata: {name: limits}
spec:
  port: 9443
  host: limits.example
---
apiVersion: meshwright.io/v1
kind: GeneratorResult
metadata: {name: shop-1, generator: limits}
spec:
  objects: []
