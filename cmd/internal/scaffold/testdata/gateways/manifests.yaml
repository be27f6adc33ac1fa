{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {serviceAccountName: web}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: store, labels: {app: store}}, spec: {serviceAccountName: store}}
---
{apiVersion: v1, kind: Service, metadata: {name: store}, spec: {selector: {app: store}, ports: [{name: http, port: 80, targetPort: 8080}]}}
---
# A gateway beside the apps.
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: door}, spec: {gatewayClassName: istio}}
---
# istiod has deployed it.
apiVersion: v1
kind: Pod
metadata:
  name: door-istio
  labels: {gateway.networking.k8s.io/gateway-name: door, gateway.istio.io/managed: istio.io-gateway-controller, sidecar.istio.io/inject: "false"}
spec: {serviceAccountName: door-istio}
---
{apiVersion: v1, kind: Service, metadata: {name: door-istio}, spec: {selector: {gateway.networking.k8s.io/gateway-name: door}, ports: [{port: 80}]}}
---
# A shared gateway with its own account.
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: shared, namespace: edge, annotations: {gateway.istio.io/service-account: porter}}, spec: {gatewayClassName: istio}}
---
# istiod deploys nothing for an existing gateway.
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: manual}, spec: {gatewayClassName: istio, addresses: [{type: Hostname, value: in.istio-system.svc.cluster.local}]}}
---
# Another class.
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: other}, spec: {gatewayClassName: nginx}}
---
# A waypoint is no gateway.
apiVersion: v1
kind: Pod
metadata:
  name: waypoint
  labels: {gateway.networking.k8s.io/gateway-name: waypoint, gateway.istio.io/managed: istio.io-mesh-controller, sidecar.istio.io/inject: "false"}
spec: {serviceAccountName: waypoint}
---
{apiVersion: v1, kind: Service, metadata: {name: waypoint}, spec: {selector: {gateway.networking.k8s.io/gateway-name: waypoint}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {istio.io/dataplane-mode: ambient, istio.io/use-waypoint: waypoint}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: all}
spec:
  parentRefs: [{name: door}, {name: shared, namespace: edge}, {name: manual}, {name: other}]
  rules: [{backendRefs: [{name: web, port: 80}, {name: store, port: 80}]}]
---
# The route gives no access to these pods.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: store}
spec:
  selector: {matchLabels: {app: store}}
---
# A policy for a gateway restricts no app.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: door}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: door}]
