package lint

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// trustDomainWarnings warns about clusters that reuse a former trust domain, which makes the fleet accept that
// domain's previous mesh CA again, about deleted clusters that return with a different trust domain, and about
// clusters that gain ztunnel.
func trustDomainWarnings(old *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.New == nil || c.Path.Kind() != intent.KindCluster {
			continue
		}
		domain := c.New.ClusterSpec().TrustDomain
		former := topology.FormerDomain(old, domain)
		isUnexpired := former != nil && former.ExpiresAt.After(old.Time())
		if isUnexpired && !topology.HasTrustDomain(old, domain) && !c.New.IsRetired() {
			out = append(out, reusedDomainWarning(c.Path, former))
		}

		if c.Old != nil && !needsTwin(c.Old) && needsTwin(c.New) {
			out = append(out, plan.NewProblem(warning.MeshCAKeepsKey, c.Path,
				"with ztunnel, the cluster's mesh CA no longer changes its key, and that key can claim any identity within the cluster; see `meshwright help reference/security#clusters-with-ztunnel`"))
		}

		tombstone, _ := old.Tombstone(c.Path)
		if before := tombstone.Identity; c.Old == nil && before.TrustDomain != "" && before.TrustDomain != domain {
			out = append(out, plan.NewProblem(warning.TrustDomainChanged, c.Path,
				"the cluster had trust domain %s before it was %s, and now has %s: other clusters refuse pods that still have the old identity; see `meshwright help tasks/cluster#changing-a-trust-domain`",
				before.TrustDomain, cmp.Or(before.ShutOutReason, "deleted"), domain))
		}
	}
	return out
}

func needsTwin(cluster *intent.Object) bool {
	return cluster.ClusterSpec().MeshCA == v1.CAFromHub && cluster.ClusterSpec().DataPlane.HasZtunnel()
}

func reusedDomainWarning(cluster intent.Path, former *intent.FormerDomainSpec) plan.Problem {
	if former.Cluster == cluster && !former.IsRetired {
		return plan.NewProblem(warning.TrustDomainReused, cluster,
			"the cluster regains trust domain %s, so its previous mesh CA is admitted again: if that CA's key may be compromised, quarantine the cluster and release it with --new-trust-domain",
			former.TrustDomain)
	}
	return plan.NewProblem(warning.TrustDomainReused, cluster,
		"trust domain %s was previously used by %s: anyone who holds the key of that cluster's mesh CA is admitted again",
		former.TrustDomain, former.Cluster.ShortClusterName())
}

// sharedIdentityWarnings warns about a copy of another group's service, as for a second environment, that differs only in its global name.
func sharedIdentityWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	for path := range st.Lookup(state.ByService, st.Namespace(service.Path)+"/"+spec.ServiceName) {
		other := st.Get(path)
		isCopy := path.Group() != service.Path.Group() && other.ServiceSpec().App == spec.App && st.Host(other) != st.Host(service)
		if isCopy && haveCommonTrustDomain(st, topology.ServerClusters(st, service), topology.ServerClusters(st, other)) {
			return []plan.Problem{plan.NewProblem(warning.IdentitiesShared, service.Path,
				"%s has the same namespace, and runs in the same trust domain, so each service also admits the other group's apps that have its clients' names: for another environment, use another namespace, or give the clusters separate trust domains",
				path)}
		}
	}
	return nil
}

func haveCommonTrustDomain(st *state.State, first, second []intent.Path) bool {
	domains := map[string]bool{}
	for _, cluster := range st.RecordsOf(first) {
		domains[cluster.ClusterSpec().TrustDomain] = true
	}
	return slices.ContainsFunc(st.RecordsOf(second), func(c *intent.Object) bool { return domains[c.ClusterSpec().TrustDomain] })
}
