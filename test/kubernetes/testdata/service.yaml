# A service with a name for the whole mesh, its client, and a service outside the mesh, as somebody
# might have written them. The first object stands for the Kubernetes service.
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: reviews, namespace: shop}
spec:
  hosts: [reviews.shop.svc.cluster.local]
  addresses: [10.96.0.23]
  location: MESH_INTERNAL
  resolution: STATIC
  ports: [{number: 9080, name: http, protocol: HTTP}]
  endpoints: [{address: 10.0.0.8, labels: {app: reviews, security.istio.io/tlsMode: istio}}]
---
apiVersion: networking.istio.io/v1beta1
kind: ServiceEntry
metadata: {name: reviews-everywhere, namespace: shop}
spec:
  hosts: [reviews.shop.mesh.internal]
  addresses: [240.241.7.1]
  location: MESH_INTERNAL
  resolution: DNS
  exportTo: [.]
  ports: [{number: 9080, name: http, protocol: HTTP}]
  endpoints: [{address: reviews.shop.svc.cluster.local, labels: {security.istio.io/tlsMode: istio}}]
---
apiVersion: networking.istio.io/v1beta1
kind: VirtualService
metadata: {name: reviews-everywhere, namespace: shop}
spec:
  hosts: [reviews.shop.mesh.internal]
  exportTo: [.]
  http: [{match: [{port: 9080}], route: [{destination: {host: reviews.shop.svc.cluster.local, port: {number: 9080}}}]}]
---
apiVersion: networking.istio.io/v1beta1
kind: DestinationRule
metadata: {name: reviews-everywhere, namespace: shop}
spec: {host: reviews.shop.mesh.internal, exportTo: [.], trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}
---
apiVersion: networking.istio.io/v1beta1
kind: DestinationRule
metadata: {name: reviews, namespace: shop}
spec: {host: reviews, trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}
---
apiVersion: security.istio.io/v1beta1
kind: PeerAuthentication
metadata: {name: reviews, namespace: shop}
spec: {selector: {matchLabels: {app: reviews}}, mtls: {mode: STRICT}}
---
apiVersion: security.istio.io/v1beta1
kind: AuthorizationPolicy
metadata: {name: reviews-readers, namespace: shop}
spec:
  selector: {matchLabels: {app: reviews}}
  rules:
    - from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]
      to: [{operation: {methods: [GET], paths: [/reviews/*]}}]
---
apiVersion: networking.istio.io/v1alpha3
kind: ServiceEntry
metadata: {name: pay, namespace: shop}
spec: {hosts: [api.example.com], location: MESH_EXTERNAL, resolution: DNS, exportTo: [.], ports: [{number: 80, name: web, protocol: HTTP}]}
