package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// maxQuietList is the longest list of trust domains that gets no warning. Each costs a proxy about 2 µs a call.
const maxQuietList = 100

// longListWarnings warns of clients whose trust domains are many, and are not replaced by a pattern.
func longListWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	if spec := service.ServiceSpec(); spec.ExactPrincipals || !spec.HasSidecar() || !intent.RestrictsCallers(service) {
		return nil
	}
	for client := range st.List(intent.KindClient, service.Path) {
		if plan.ClientDomains(st, client).LongestList <= maxQuietList {
			continue
		}
		fix := "give the clusters that may call a suffix of their own, as in NAME.shops.example"
		if plan.NewClient(st, client).ServiceAccount == "" {
			fix = "give it a serviceAccount, which a pattern needs"
		}
		out = append(out, plan.NewProblem(client.Path, "its policy lists more than %d trust domains, which slows each call, and each new one ends the service's open connections: %s", maxQuietList, fix))
	}
	return out
}

// unregisteredDomainWarnings warns of clusters whose trust domains leave the records and still match a
// pattern. The writer may believe that the deletion shuts them out.
func unregisteredDomainWarnings(next *state.State, changes []state.Change) (out []plan.Problem) {
	var patterns []state.DomainPattern
	hasPatterns := false
	for _, c := range changes {
		if c.Old == nil || c.Path.Kind() != intent.KindCluster {
			continue
		}
		domain := c.Old.ClusterSpec().TrustDomain
		if c.New != nil && c.New.ClusterSpec().TrustDomain == domain || !next.MayMatchPattern(domain) || next.HasTrustDomain(domain) {
			continue
		}
		if !hasPatterns {
			patterns, hasPatterns = enforcedPatterns(next), true
		}
		if i := slices.IndexFunc(patterns, func(p state.DomainPattern) bool { return strings.HasSuffix(domain, p.Suffix) }); i >= 0 {
			out = append(out, plan.NewProblem(c.Path, "services admit its trust domain %s by the pattern *%s, which excludes only registered clusters: "+
				"to refuse its calls, keep a record with that trust domain and without labels", domain, patterns[i].Suffix))
		}
	}
	return out
}

func enforcedPatterns(st *state.State) (patterns []state.DomainPattern) {
	for client := range st.ClientsPlacedByLabel() {
		if intent.RestrictsCallers(st.Get(client.Path.Service())) {
			patterns = append(patterns, plan.ClientDomains(st, client).Patterns...)
		}
	}
	return patterns
}
