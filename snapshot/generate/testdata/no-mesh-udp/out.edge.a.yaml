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
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: dns
  namespace: shop
spec:
  ports:
  - name: udp-53
    port: 53
    protocol: UDP
    targetPort: 5353
  - name: tcp-53
    port: 53
    protocol: TCP
    targetPort: 5353
  selector:
    app: dns
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-dns-yrggtodtnu6s6nfr
  namespace: shop
spec:
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: 5353
      protocol: TCP
    - port: 5353
      protocol: UDP
  podSelector:
    matchLabels:
      app: dns
  policyTypes:
  - Ingress
