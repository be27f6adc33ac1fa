package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// IngressCallersOf returns the service's clusters whose ingress gateways may fail over to server. It may include server.
func (r Visibility) IngressCallersOf(server intent.Path) []intent.Path {
	if r.HasCenters() && !r.IsCenter(server) {
		return nil
	}
	return r.serversInScope(server)
}

// IngressCallers describes [Visibility.IngressCallersOf] as policies name them. Callers must not modify the lists.
type IngressCallers struct {
	Listed   []intent.Path // the clusters that Patterns doesn't match
	Patterns []intent.DomainPattern
	Gateways []*v1.Gateway // the ingress gateways of one of the matched clusters, which all have the same identities
}

// GroupIngressCallers returns the IngressCallers of server. Only a center has patterns, so that a new site doesn't change its policies.
func (r Visibility) GroupIngressCallers(server intent.Path) IngressCallers {
	clusters := r.IngressCallersOf(server)
	allowsPatterns := r.HasCenters() && r.servers.SelectsByLabel() && !r.service.ServiceSpec().ExactPrincipals
	if !allowsPatterns || len(clusters) < minPatternDomains {
		return IngressCallers{Listed: clusters}
	}

	type key struct {
		first  *intent.Path
		length int
	}
	return state.SummarizeClusters(r.state, r.servers, key{&clusters[0], len(clusters)}, func([]*intent.Object) IngressCallers {
		alike := mostCommonIngress(r.state.RecordsOf(clusters))
		domains := describeDomains(r.state, alike, true)
		if len(domains.Patterns) == 0 {
			return IngressCallers{Listed: clusters}
		}
		var matched []intent.Path
		for _, cluster := range alike {
			if !sorted.Contains(domains.Listed, cluster.ClusterSpec().TrustDomain) {
				matched = append(matched, cluster.Path)
			}
		}
		return IngressCallers{sorted.Without(clusters, matched), domains.Patterns, alike[0].ClusterSpec().GatewaysOf(v1.Ingress)}
	})
}

// mostCommonIngress returns the largest set of clusters that have ingress gateways with the same namespaces and service accounts.
func mostCommonIngress(clusters []*intent.Object) (largest []*intent.Object) {
	byIdentities := map[string][]*intent.Object{}
	for _, cluster := range clusters {
		var identities string
		for _, g := range cluster.ClusterSpec().GatewaysOf(v1.Ingress) {
			identities += g.Namespace + "/" + g.ServiceAccount + " "
		}
		if identities == "" {
			continue
		}
		byIdentities[identities] = append(byIdentities[identities], cluster)
		if len(byIdentities[identities]) > len(largest) {
			largest = byIdentities[identities]
		}
	}
	return largest
}

// IngressPatterns returns the patterns of [Visibility.GroupIngressCallers] at all of the service's centers.
func (r Visibility) IngressPatterns() (patterns []intent.DomainPattern) {
	for _, center := range r.sampleServers(r.Centers()) {
		patterns = slices.Concat(patterns, r.GroupIngressCallers(center).Patterns)
	}
	return patterns
}

// ServicesWithCenters yields the service intents that specify centers.
func ServicesWithCenters(s *state.State) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.Lookup(state.ByCenters, ""))
}
