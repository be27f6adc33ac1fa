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
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: db
  namespace: shop
spec:
  ipFamilies:
  - IPv4
  - IPv6
  ipFamilyPolicy: PreferDualStack
  ports:
  - name: tcp-5432
    port: 5432
    protocol: TCP
    targetPort: 5432
---
addressType: IPv4
apiVersion: discovery.k8s.io/v1
endpoints:
- addresses:
  - 192.0.2.21
  conditions:
    ready: true
kind: EndpointSlice
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
    endpointslice.kubernetes.io/managed-by: meshwright
    kubernetes.io/service-name: db
  name: mw-shop-prod-db-ipv4-7zbrq7lwtatcygy5
  namespace: shop
ports:
- name: tcp-5432
  port: 5432
  protocol: TCP
---
addressType: IPv6
apiVersion: discovery.k8s.io/v1
endpoints:
- addresses:
  - 2001:db8::21
  conditions:
    ready: true
- addresses:
  - 2001:db8::31
  conditions:
    ready: true
kind: EndpointSlice
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
    endpointslice.kubernetes.io/managed-by: meshwright
    kubernetes.io/service-name: db
  name: mw-shop-prod-db-ipv6-gy4xaju3hpkxdflf
  namespace: shop
ports:
- name: tcp-5432
  port: 5432
  protocol: TCP
