# warning: Service store: The API server calls port 8080, which the document restricts. Move pod port 8081 to openPorts.
# warning: Service store: The manifests have no ALLOW policy everyone for these pods, but it is in keptPolicies. Restore the policy, or remove its entry.
# warning: Service store: The manifests have no DENY policy no-admin for these pods, but it is in keptPolicies. Restore the policy, or remove its entry.
# warning: Service store: The manifests route calls from ingress-gateway to the service, but it is not a client.
