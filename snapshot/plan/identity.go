package plan

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// An Identity is the SPIFFE identity of workloads, or a pattern of such identities.
type Identity struct {
	TrustDomain    string // or OwnTrustDomain, or PatternTrustDomain
	Namespace      string
	ServiceAccount string // or AnyAccount
}

// OwnTrustDomain is a placeholder for the trust domain of the plan's cluster, so that clusters that differ only
// in their trust domain receive the same policies. istiod substitutes the actual domain for Envoy, but not for
// ztunnel.
const OwnTrustDomain = "."

// PatternTrustDomain is a placeholder for the trust domains that match [Callers.Patterns].
const PatternTrustDomain = "*"

// AnyAccount matches every service account in a namespace.
const AnyAccount = "*"

// String returns the identity without the scheme spiffe://.
func (id Identity) String() string {
	return id.TrustDomain + "/ns/" + id.Namespace + "/sa/" + id.ServiceAccount
}

// identities returns the identities of a service account in each trust domain and namespace.
func identities(domains, namespaces []string, account string) []Identity {
	out := slices.Grow([]Identity(nil), len(domains)*len(namespaces))
	for _, domain := range domains {
		for _, namespace := range namespaces {
			out = append(out, Identity{TrustDomain: domain, Namespace: namespace, ServiceAccount: account})
		}
	}
	return out
}

// trustDomains returns the clusters' trust domains, sorted and without duplicates.
func trustDomains(st *state.State, clusters []intent.Path) []string {
	var out []string
	for _, c := range clusters {
		out = append(out, st.Get(c).ClusterSpec().TrustDomain)
	}
	return sorted.Unique(out)
}

// ownTrustDomain returns the name that the policies for the service's pods use for this cluster's trust domain.
func (p *service) ownTrustDomain() string {
	hasZtunnel := slices.ContainsFunc(p.podServices(), func(o *intent.Object) bool {
		return ServedPlane(p.state, o, p.cluster).HasZtunnel()
	})
	if hasZtunnel || p.clusterSpec.TrustDomain == intent.IstioTrustDomain {
		return p.clusterSpec.TrustDomain
	}
	return OwnTrustDomain
}

// allowsPatterns reports whether a client's trust domains may be replaced by patterns. If the client has no
// service account, its principals already end with a wildcard, and Istio allows only one wildcard per
// principal.
func allowsPatterns(st *state.State, c *Client) bool {
	spec := st.Get(c.Path.Service()).ServiceSpec()
	return c.ServiceAccount != "" && spec.HasSidecar() && !spec.ExactPrincipals
}

// ClientDomains returns the summary of the trust domains in a client's policies on all clusters. It is empty for a
// client on so few clusters that its lists are short and have no patterns.
func ClientDomains(st *state.State, client *intent.Object) topology.DomainSummary {
	if !topology.MayHavePatterns(st, client) {
		return topology.DomainSummary{}
	}
	return topology.VisibilityOf(st, st.Get(client.Path.Service())).SummarizeDomains(client, allowsPatterns(st, new(NewClient(st, client))))
}

// DomainsAt returns the trust domains in the client's policies on the cluster server.
func (c *Client) DomainsAt(st *state.State, server intent.Path) topology.CallerDomains {
	return topology.VisibilityOf(st, st.Get(c.Path.Service())).CallerDomains(st.Get(c.Path), server, allowsPatterns(st, c))
}

// clientIdentities returns the client's identities on those of its clusters that may call this cluster.
func clientIdentities(p *service, c *Client) Callers {
	domains := c.DomainsAt(p.state, p.cluster.Path)
	admitted := slices.Clone(domains.Listed)
	if domains.HasOwn {
		admitted = append(admitted, p.ownTrustDomain())
	}
	if len(domains.Patterns) > 0 {
		admitted = append(admitted, PatternTrustDomain)
	}
	account := cmp.Or(c.ServiceAccount, AnyAccount)
	return Callers{Identities: identities(sorted.Unique(admitted), c.Namespaces, account), Patterns: domains.Patterns}
}

// needsServerIdentities reports whether the entries must list the identities of the service's pods. They can't
// use [OwnTrustDomain], because istiod does not substitute it in subjectAltNames. However, istiod adds the
// identities of the pods that it discovers, so calls within this cluster need no explicit identities.
func (p *service) needsServerIdentities() bool {
	return !p.IsLocal || hasRemoteEndpoint(p.Endpoints) || p.ownTrustDomain() != OwnTrustDomain
}
