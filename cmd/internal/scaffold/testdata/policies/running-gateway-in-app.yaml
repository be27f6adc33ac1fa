# TODO: Service api was skipped, because it also selects the pods of a gateway, which its policies would close. Remove
#       the Service's selector labels from the Gateway.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api, part: shop}
      serviceAccount: api
    door:
      labels: {gateway.networking.k8s.io/gateway-name: door}
      serviceAccount: door-istio
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [api, door, web]
    clusters: [a]
# warning: Service api was skipped and stays unprotected, because it also selects the pods of a gateway, which its policies would close. Remove the Service's selector labels from the Gateway
