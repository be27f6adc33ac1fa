# /etc/meshwright/agent.yaml on a machine of the cluster.
data-dir: /var/lib/meshwright-agent

hub: [hub-1.example:15012, hub-2.example:15012, hub-3.example:15012]
join-token-file: /etc/meshwright/join-token

# With this file the agent applies Secrets and other objects to the API server. Its user needs the
# permissions in the chart's rbac.yaml, and its context a namespace. Without it the agent only relays.
# kubeconfig: /etc/meshwright/kubeconfig

# Istiod runs in a pod, so it needs an address of this machine. The agent does not authenticate
# its clients: let only the cluster's pods reach this port.
insecure: [unauthenticated-xds]
xds-addr: :15010
