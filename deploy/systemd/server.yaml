# Install this file as /etc/meshwright/server.yaml on each of three machines. Only advertise-addr differs
# between them.
data-dir: /var/lib/meshwright

# Keep a copy of this file elsewhere, because a restore needs it.
encryption-key-file: /etc/meshwright/keys

# The leader writes a daily backup here. Mount shared storage, or copy the files to another machine.
backup-dir: /var/backups/meshwright

raft-addr: :9019
advertise-addr: hub-1.example:9019
join: [hub-1.example:9019, hub-2.example:9019, hub-3.example:9019]
bootstrap-expect: 3
raft-cert: /etc/meshwright/members.crt
raft-key: /etc/meshwright/members.key
raft-ca: /etc/meshwright/members-ca.crt

rest-addr: :9018
rest-cert: /etc/meshwright/server.crt
rest-key: /etc/meshwright/server.key
rest-client-ca: /etc/meshwright/ca.crt
admin: admin

# xDS clients must authenticate. Agents do, but an unmodified istiod can't. To let istiod connect
# directly, an admin sets allowUnauthenticated in the cluster record.
xds-tls-addr: :15012
xds-advertise-addr: [hub-1.example:15012, hub-2.example:15012, hub-3.example:15012]
xds-cert: /etc/meshwright/server.crt
xds-key: /etc/meshwright/server.key
