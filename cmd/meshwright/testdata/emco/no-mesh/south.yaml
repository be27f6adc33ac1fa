---
apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/harbor/tides~v1~main
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: tides
spec: {}
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: gauge
  namespace: tides
spec:
  ports:
  - name: tcp-3333
    port: 3333
    protocol: TCP
    targetPort: 3333
---
addressType: IPv4
apiVersion: discovery.k8s.io/v1
endpoints:
- addresses:
  - 192.0.2.10
  conditions:
    ready: true
kind: EndpointSlice
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
    endpointslice.kubernetes.io/managed-by: meshwright
    kubernetes.io/service-name: gauge
  name: mw-harbor-main-gauge-ipv4-sa3fitw6fl5zswen
  namespace: tides
ports:
- name: tcp-3333
  port: 3333
  protocol: TCP
