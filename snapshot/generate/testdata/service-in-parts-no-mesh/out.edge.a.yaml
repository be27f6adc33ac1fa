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
    targetPort: 5353
  - name: udp-53
    port: 53
    protocol: UDP
    targetPort: 5353
  selector:
    app: dns
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/tcp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-tcp-t63xjo2426x4y53i
  namespace: shop
spec:
  ingress: []
  podSelector:
    matchLabels:
      app: dns
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/udp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-udp-zr2oo5mcifnmbxhq
  namespace: shop
spec:
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchLabels:
          app: job
    ports:
    - port: 5353
      protocol: UDP
  podSelector:
    matchLabels:
      app: dns
  policyTypes:
  - Ingress
