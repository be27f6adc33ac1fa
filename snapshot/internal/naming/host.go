package naming

import "strings"

// The domains of hosts that only proxies know.
const (
	PodsDomain    = "pods.meshwright"    // of the local pods of a service, for failover that can't use the Kubernetes name
	IngressDomain = "ingress.meshwright" // of a service for ingress gateways that reach other clusters
	EgressDomain  = "egress.meshwright"  // of an external service at the egress gateway
)

// InstanceHost returns the name of a service's instance on provider/cluster: cluster.provider.host. A name
// that is no DNS label gets a hash, so that two clusters never have the same one.
func InstanceHost(cluster, host string) string {
	label := func(name string) string {
		safe := DNSLabel(name)
		if safe == name {
			return name
		}
		return safe[:min(len(safe), maxObjectName-len("-")-hashLength)] + "-" + Hash(name)
	}
	provider, name, _ := strings.Cut(cluster, "/")
	return label(name) + "." + label(provider) + "." + host
}
