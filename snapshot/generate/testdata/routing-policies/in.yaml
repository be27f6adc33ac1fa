apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: us
  zone: us-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [web], clusters: [b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  clients: [web]
  routes:
  - name: headers
    match: [{path: {prefix: /headers}}]
    headers: {request: {set: {x-a: b}, add: {x-c: d}, remove: [x-e]}, response: {remove: [server]}}
    cors:
      allowOrigins: [{exact: "https://shop.example"}]
      allowMethods: [get, PUT]
      allowHeaders: [x-a]
      exposeHeaders: [x-b]
      maxAge: 24h
      allowCredentials: true
  - name: moved
    match: [{path: {exact: /old}}]
    redirect: {path: /new, authority: shop.example, scheme: https, status: 308}
  - {name: rewrite, match: [{path: {prefix: /rewrite/}}], rewrite: {path: /, authority: inner.example}}
  - name: slow
    match: [{path: {prefix: /slow}}]
    timeout: 10s
    retries: {attempts: 3, perTryTimeout: 2s, retryOn: "5xx,reset,503"}
  - name: test
    match: [{path: {prefix: /test}}]
    retries: {attempts: 0}
    fault: {delay: {percent: 0.5, duration: 1500ms}, abort: {percent: 10, status: 503}}
    mirror: {version: {labels: {version: v2}}, percent: 25}
