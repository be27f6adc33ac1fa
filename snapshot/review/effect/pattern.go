package effect

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// A principalPattern admits a client from the trust domains with one prefix.
type principalPattern struct {
	principals string // one for each of its namespaces
	excluded   []string
}

// patternNotes reports changes to the principal patterns that service uses to admit its clients on cluster. A
// pattern matches more than the declared calls.
func patternNotes(before, after *traffic.Builder, service *intent.Object, cluster intent.Path) (out []note) {
	previous := principalPatterns(before.State, service.Path, cluster)
	current := principalPatterns(after.State, service.Path, cluster)
	for _, p := range current {
		if !slices.ContainsFunc(previous, func(o principalPattern) bool {
			return o.principals == p.principals && slices.Equal(o.excluded, p.excluded)
		}) {
			out = append(out, note{subject: after.State.Host(service), predicate: "admits " + p.principals + describeExclusions(p.excluded) + "; the pattern includes future clusters: set exactPrincipals to disable it"})
		}
	}
	for _, p := range previous {
		if !slices.ContainsFunc(current, func(o principalPattern) bool { return o.principals == p.principals }) {
			out = append(out, note{subject: after.State.Host(service), predicate: "no longer admits the pattern " + p.principals})
		}
	}
	return out
}

func principalPatterns(st *state.State, service, cluster intent.Path) (out []principalPattern) {
	if o := st.Get(service); o == nil || !intent.RestrictsCallers(o) {
		return nil
	}
	for o := range st.List(intent.KindClient, service) {
		if !topology.MayHavePatterns(st, o) || !topology.IsAdmittedBy(st, o.ClientSpec(), cluster) {
			continue
		}
		client := plan.NewClient(st, o)
		for _, pattern := range client.DomainsAt(st, cluster).Patterns {
			var principals []string
			for _, namespace := range client.Namespaces {
				principals = append(principals,
					plan.Identity{TrustDomain: pattern.Prefix + "*", Namespace: namespace, ServiceAccount: client.ServiceAccount}.String())
			}
			out = append(out, principalPattern{strings.Join(principals, " and "), pattern.Excluded})
		}
	}
	return append(out, ingressPatterns(st, st.Get(service), cluster)...)
}

// ingressPatterns returns the patterns by which a center admits the ingress gateways of the service's other clusters.
func ingressPatterns(st *state.State, service *intent.Object, cluster intent.Path) (out []principalPattern) {
	if !service.ServiceSpec().IsExposed() || !topology.VisibilityOf(st, service).IsCenter(cluster) {
		return nil
	}
	gateways := plan.IngressCallers(st, service, st.Get(cluster))
	for _, pattern := range gateways.Patterns {
		var principals []string
		for _, id := range gateways.Identities {
			if id.TrustDomain == plan.PatternTrustDomain {
				id.TrustDomain = pattern.Prefix + "*"
				principals = append(principals, id.String())
			}
		}
		out = append(out, principalPattern{strings.Join(principals, " and "), pattern.Excluded})
	}
	return out
}

func describeExclusions(prefixes []string) string {
	const most = 3
	var domains []string
	for _, prefix := range prefixes {
		domains = append(domains, prefix+"*")
	}
	if len(domains) == 0 {
		return ""
	}
	return " except from " + abbrev.Join(domains, most)
}
