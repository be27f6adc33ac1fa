--- # the author's fields
# Port 81 is new. The service's clients may call it.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop}
spec:
  ports:
  - {port: 80, protocol: http}
  - {port: 81, targetPort: 81}
  authorization: clients
  clients:
  - a
  - name: b
    allow: []
  - name: c
    deny:
    - ports: [80]
--- # HTTP rules, and a new port with a protocol
# Port 81 is new. The service's clients may call it.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop}
spec:
  ports:
  - {port: 80, protocol: HTTP}
  - {port: 81, protocol: GRPC, targetPort: 81}
  clients:
  - name: till
    allow: [GET /*]
--- # HTTP rules, and a new port without a protocol
# warning: Service web: Port 81 is new. The service's clients may call it. Edit the ports yourself, because the document would become invalid: spec.ports[1].protocol: is required for each port because client till has HTTP rules: add the line "protocol: HTTP" if this port serves HTTP, and otherwise "protocol: TCP"
--- # HTTP rules, and a promoted port with a protocol
# Port 80 was removed.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop}
spec:
  ports:
  - {name: api, port: 81, protocol: GRPC}
  clients:
  - name: till
    allow: [GET /*]
--- # HTTP rules, and a promoted port without a protocol
# warning: Service web: Port 81 is new. The service's clients may call it. Port 80 was removed. Edit the ports yourself, because the document would become invalid: spec.protocol: is required because client till has HTTP rules: add the line "protocol: HTTP", or specify another protocol such as GRPC or TCP
--- # a route loses its HTTP port
# warning: Service web: Port 80 is now declared as TCP. Edit the ports yourself, because the document would become invalid: route patient requires an HTTP port
--- # tokens lose their HTTP port
# warning: Service web: Port 81 is new. The service's clients may call it. Port 80 was removed. Edit the ports yourself, because the document would become invalid: spec.jwt: requires an HTTP port: only HTTP requests carry a token
--- # a port targets an open port
# warning: Service web: Port 80 now targets pod port 9090. Edit the ports yourself, because the document would become invalid: spec.openPorts[0]: pod port 9090 is one of the service's target ports: to open it, set authorization to open and tlsMode to DISABLE
--- # other changes are still made
# The Kubernetes Service now has headless: false.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop}
spec:
  port: 80
  protocol: HTTP
  clients:
  - name: till
    allow: [GET /*]
# warning: Service web: Port 81 is new. The service's clients may call it. Edit the ports yourself, because the document would become invalid: spec.ports[1].protocol: is required for each port because client till has HTTP rules: add the line "protocol: HTTP" if this port serves HTTP, and otherwise "protocol: TCP"
