# This service is new.
# TODO: The API server calls port 443 for APIService v1.example.com. Admit its addresses as a client with cidrs and
#       plaintext: true: see `meshwright help tasks/infrastructure`.
# TODO: The namespace is closed, so this service can't be audited. List its callers in clients.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: hook, project: default, group: prod}
spec:
  port: 443
  authorization: clients
  targetPort: 10250
