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
      serviceAccount: job
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [api, job, web]
    clusters: [a]
---
# AuthorizationPolicy shop/p is not covered, because it has no converted rule. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Rule 1 of AuthorizationPolicy shop/p was not converted, because the patch replaces service account default: name
#       the new accounts in the policy, and run init again.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: p, action: ALLOW, digest: d9151483a4394c2f}
  targetPort: 80
# warning: AuthorizationPolicy p seems to name service account default, and must also name the new accounts
# warning: anything outside the manifests that is granted to service account default, such as a role, an image pull secret or a cloud identity, must also be granted to the new accounts
--- # kustomization.yaml
# The changes that `meshwright init` needs in namespace shop.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- patch: |
    - op: add
      path: /spec/serviceAccountName
      value: job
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
  name: job
