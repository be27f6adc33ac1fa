# Pod port 10250 is still open, but the Service does not target it. Remove it from openPorts, unless the pods need it.
# Pod port 10260 is now open to every caller, because the API server calls it at port 443.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: hook, project: shop, group: shop}
spec:
  port: 80
  authorization: audit
  openPorts: [10250, 10260]
  targetPort: 80
