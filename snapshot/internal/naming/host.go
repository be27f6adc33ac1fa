package naming

import "strings"

// Domains for host names that only proxies use.
const (
	PodsDomain    = "pods.meshwright"    // a service's local pods, for failover that can't use the Kubernetes name
	IngressDomain = "ingress.meshwright" // a service, as called by ingress gateways that can reach other clusters
	EgressDomain  = "egress.meshwright"  // an external service at the egress gateway
)

// InstanceHost returns the host name of a service's instance on a cluster. For the cluster provider/name, it is
// name.provider.host. A provider or name that is not a valid DNS label is sanitized and given a hash suffix, so
// that two clusters never share a host name.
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
