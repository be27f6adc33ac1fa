apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/tcp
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/tcp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-tcp-btturcjmhoblymxr
  namespace: shop
spec:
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/udp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-udp-4iuariowr6o5gadu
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
