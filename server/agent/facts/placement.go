package facts

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// serviceNameObject contains the fields of a Service that the agent reads in all namespaces.
type serviceNameObject struct {
	header
	Spec struct{ Type string }
}

type serviceName struct{ namespace, name string }

// summary returns the zero value for a Service that Meshwright or istiod has created, and for an alias, which has no pods.
func (s serviceNameObject) summary() (none serviceName) {
	isGenerated := s.Metadata.Annotations.Intents != "" || s.Metadata.Labels[v1.GatewayManagedLabel] != ""
	if isGenerated || s.Spec.Type == "ExternalName" {
		return none
	}
	return serviceName{s.Metadata.Namespace, s.Metadata.Name}
}

// addUnplaced adds the facts from which the hub finds the apps that run without being placed on the cluster.
func (v *view) addUnplaced(ctx context.Context, k *intent.KubernetesFacts, c *cluster, workloads []intent.Workload) error {
	isKnown := map[serviceName]bool{{}: true}
	for _, w := range workloads {
		if !w.IsUnplaced {
			isKnown[serviceName{w.Namespace, w.Service}] = true
		} else if n := c.namespaces[w.Namespace]; n != nil && len(n.podsOf(w)) > 0 {
			k.Unplaced = append(k.Unplaced, w)
		}
	}

	names, err := watched[serviceNameObject](ctx, v, "services", nil)
	names = interleaveNamespaces(slices.DeleteFunc(names, func(s serviceName) bool { return isKnown[s] }))
	k.OmitsServices = len(names) > intent.MaxFactWorkloads
	for _, s := range names[:min(len(names), intent.MaxFactWorkloads)] {
		k.OtherServices = append(k.OtherServices, s.namespace+"/"+s.name)
	}
	return err
}

// interleaveNamespaces puts the first name of every namespace before the second name of any namespace, and so on.
// A namespace with many Services then can't push another namespace's Services out of a truncated list.
func interleaveNamespaces(names []serviceName) []serviceName {
	slices.SortFunc(names, func(a, b serviceName) int {
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.name, b.name))
	})
	rank := map[serviceName]int{}
	count := map[string]int{}
	for _, s := range names {
		rank[s] = count[s.namespace]
		count[s.namespace]++
	}
	slices.SortStableFunc(names, func(a, b serviceName) int { return cmp.Compare(rank[a], rank[b]) })
	return names
}
