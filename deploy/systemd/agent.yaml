# Install this file as /etc/meshwright/agent.yaml on one of the cluster's machines.
data-dir: /var/lib/meshwright-agent

hub: [hub-1.example:15012, hub-2.example:15012, hub-3.example:15012]
join-token-file: /etc/meshwright/join-token

# With a kubeconfig, the agent applies Secrets and other objects to the API server. The kubeconfig's user
# needs the permissions in the chart's rbac.yaml, and its context must specify a namespace. Without a
# kubeconfig, the agent only relays xDS.
# kubeconfig: /etc/meshwright/kubeconfig

# istiod runs in a pod, so the agent must listen on an address that pods can reach. The agent does not
# authenticate its clients, so restrict this port to the cluster's pods.
insecure: [unauthenticated-xds]
xds-addr: :15010
