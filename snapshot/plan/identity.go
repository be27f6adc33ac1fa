package plan

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// An Identity is the SPIFFE identity of workloads, or a pattern of such identities.
type Identity struct {
	TrustDomain, Namespace string
	ServiceAccount         string // or AnyAccount
}

// AnyAccount stands for every service account of a namespace.
const AnyAccount = "*"

// String returns the identity without the scheme spiffe://.
func (id Identity) String() string {
	return id.TrustDomain + "/ns/" + id.Namespace + "/sa/" + id.ServiceAccount
}

// identities returns the identities of a service account in each trust domain and namespace.
func identities(domains, namespaces []string, account string) []Identity {
	var out []Identity
	for _, domain := range domains {
		for _, namespace := range namespaces {
			out = append(out, Identity{domain, namespace, account})
		}
	}
	return out
}

// trustDomains lists the trust domains of clusters, each once, in order.
func trustDomains(set *state.Set, clusters []intent.Path) []string {
	var out []string
	for _, c := range clusters {
		out = append(out, set.Get(c).Spec.(*intent.ClusterSpec).TrustDomain)
	}
	return sorted.Unique(out)
}
