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
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/tcp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: dns
  namespace: shop
spec:
  ports:
  - name: tcp-53
    port: 53
    protocol: TCP
    targetPort: 53
  - name: udp-53
    port: 53
    protocol: UDP
    targetPort: 53
---
addressType: IPv4
apiVersion: discovery.k8s.io/v1
endpoints:
- addresses:
  - 203.0.113.10
  conditions:
    ready: true
kind: EndpointSlice
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/tcp
  labels:
    app.kubernetes.io/managed-by: meshwright
    endpointslice.kubernetes.io/managed-by: meshwright
    kubernetes.io/service-name: dns
  name: mw-shop-prod-tcp-ipv4-lv6mrqrvouc3jc3r
  namespace: shop
ports:
- name: tcp-53
  port: 53
  protocol: TCP
- name: udp-53
  port: 53
  protocol: UDP
