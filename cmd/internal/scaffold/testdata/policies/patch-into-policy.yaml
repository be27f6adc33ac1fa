apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api}
      serviceAccount: api
    job:
      labels: {app: job}
      serviceAccount: job-2
    job-2: {serviceAccount: job}
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [api, job, job-2, web]
    clusters: [a]
---
# AuthorizationPolicy shop/p is covered. After the clients are enforced wherever it is installed, delete it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# These clients come from AuthorizationPolicy shop/p: job-2.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  targetPort: 80
  clients: [job-2]
# warning: anything outside the manifests that is granted to service account default, such as a role, an image pull secret or a cloud identity, must also be granted to the new accounts
--- # kustomization.yaml
# The changes that `meshwright init` needs in namespace shop.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- patch: |
    - op: add
      path: /spec/serviceAccountName
      value: job-2
  target:
    kind: Pod
    name: job
    version: v1
resources:
- serviceaccounts.yaml
--- # serviceaccounts.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: job-2
