# /etc/meshwright/server.yaml on one of three machines. Only advertise-addr differs on the others.
data-dir: /var/lib/meshwright

raft-addr: :9019
advertise-addr: hub-1.example:9019
join: [hub-1.example:9019, hub-2.example:9019, hub-3.example:9019]
bootstrap-expect: 3
raft-cert: /etc/meshwright/raft.pem
raft-key: /etc/meshwright/raft.key
raft-ca: /etc/meshwright/raft-ca.pem

rest-addr: :9018
rest-cert: /etc/meshwright/server.pem
rest-key: /etc/meshwright/server.key
rest-client-ca: /etc/meshwright/people.pem
admin: alice

# A stock istiod has no credential, so anyone who reaches this port can read the
# clusters' configuration. Let only the clusters reach it. If each has an agent, remove insecure.
insecure: true
xds-tls-addr: :15012
xds-cert: /etc/meshwright/server.pem
xds-key: /etc/meshwright/server.key
