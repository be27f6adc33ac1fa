package traffictest

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// RandomFleetWithCopies returns a random fleet in which clusters have copies, and the writes that created it. A copy has
// the same intents as its original, but different addresses, and possibly a different location and trust
// domain. Its label "half" divides the copies into classes, and its label "pair" into sets that are too small for a class.
func RandomFleetWithCopies(t *testing.T, roll fleettest.Dice) (store *fleettest.MemoryStore, writes []intent.Op) {
	size := fleettest.FleetSize{Clusters: 3, Groups: 2, PerGroup: 2, Namespaces: 2}
	store = fleettest.NewMemoryStore()
	write := func(op intent.Op) {
		if store.Apply(op) == nil { // a copy may cause a conflict
			writes = append(writes, op)
		}
	}
	const class = clusterclass.MinClassSize
	counts := map[string]int{"c0": class + 1, "c1": []int{0, class - 1, 2 * class}[roll("copies", 3)]}
	withCopies := func(refs []intent.ClusterRef) []intent.ClusterRef {
		for _, ref := range refs {
			for i := range counts[ref.Cluster] {
				refs = append(refs, intent.ClusterRef{ClusterProvider: ref.ClusterProvider, Cluster: fmt.Sprint(ref.Cluster, "-", i)})
			}
		}
		return refs
	}
	for _, op := range fleettest.RandomFleet(t, roll, size, fleettest.NewTally()).Writes {
		object := *op.Object
		object.Spec, op.Object = fleettest.CopySpec(op.Path, object.Spec), &object
		switch spec := object.Spec.(type) {
		case *v1.ClusterSpec:
			for _, copied := range copiesOf(t, roll, &object, counts[op.Path.Name()]) {
				write(copied)
			}
		case *intent.GroupSpec:
			for i := range spec.Placements {
				spec.Placements[i].Clusters = withCopies(spec.Placements[i].Clusters)
			}
		case *intent.IstioResourceSpec:
			spec.Clusters.Clusters = withCopies(spec.Clusters.Clusters)
		case *intent.ClientSpec:
			if spec.AdmittedBy != nil && roll("admitted by copies", 2) == 0 {
				spec.AdmittedBy = &intent.ClusterSelector{Selector: &v1.Selector{MatchLabels: someCopies(roll)}}
			}
		case *v1.ServiceSpec:
			write(op) // this version remains if the modified version below is rejected
			other, service := fleettest.CopySpec(op.Path, spec), object
			scopes := []v1.Scope{"", "", "cluster", "zone", "region", "label:half", "label:pair", "label:pair", "fleet"}
			other.Scope = scopes[roll("scope", len(scopes))]
			other.PerClusterNames = other.PerClusterNames || roll("names", 4) == 0
			if roll("centers", 4) == 0 {
				other.Centers = someCopies(roll)
			}
			if service.Spec = other; service.Validate() == nil {
				op.Object = &service
			}
		}
		write(op)
	}
	if value := []string{"", "c0-1.example/ns/*", "*-2.example/ns/ns0/sa/web", "c1-*"}[roll("denied principals", 4)]; value != "" {
		spec := `spec: {action: DENY, rules: [{from: [{source: {principals: ["` + value + `"]}}]}]}`
		op := PutRaw(t, resource.AuthorizationPolicy, "istio-system/stop", spec)
		selector := &op.Object.IstioResourceSpec().Clusters
		selector.Clusters = withCopies(selector.Clusters)
		write(op)
	}
	if roll("reachable names", 2) == 0 {
		for _, op := range perClusterNameOps(t, roll, size.Groups, withCopies(fleettest.ClusterRefs(0, 1))) {
			write(op)
		}
	}
	return store, writes
}

// perClusterNameOps returns the operations that store a group whose service has per-cluster names, and runs on clusters with
// its client. Few of a random fleet's own services with such names have a caller that reaches another cluster.
func perClusterNameOps(t *testing.T, roll fleettest.Dice, group int, clusters []intent.ClusterRef) []intent.Op {
	spec := fleettest.GroupSpec("named", 0, 0)
	for i := range spec.Placements {
		spec.Placements[i].Clusters = clusters
	}

	service := fleettest.ServiceOps(t, group, 0)
	service[0].Object.ServiceSpec().PerClusterNames = true
	service[0].Object.ServiceSpec().Scope = []v1.Scope{"fleet", "region", "label:half", "label:pair"}[roll("scope of names", 4)]
	if roll("centers of names", 2) == 0 {
		service[0].Object.ServiceSpec().Centers = someCopies(roll)
	}
	if roll("limited client of names", 3) == 0 {
		service[1].Object.ClientSpec().AdmittedBy = &intent.ClusterSelector{Selector: &v1.Selector{MatchLabels: someCopies(roll)}}
	}
	return append(fleettest.GroupOps(t, group, spec), service...)
}

// someCopies returns the label of a class of copies, or of a pair within one.
func someCopies(roll fleettest.Dice) map[string]string {
	return []map[string]string{{"half": "0"}, {"half": "1"}, {"pair": "0"}}[roll("some copies", 3)]
}

// copiesOf returns the operations that store copies of a cluster.
func copiesOf(t *testing.T, roll fleettest.Dice, original *intent.Object, n int) (ops []intent.Op) {
	zones, domains, isDivided := roll("zones", 4), roll("trust domains", 3), roll("divided", 2) == 0
	for i := range n {
		name, spec := fmt.Sprint(original.Path.Name(), "-", i), fleettest.CopySpec(original.Path, original.ClusterSpec())
		half := fmt.Sprint(i / clusterclass.MinClassSize)
		spec.Network, spec.ConfigSourceHosts = &name, nil
		spec.Zone = []string{spec.Zone, name, "half" + half, fmt.Sprint("z", i%3)}[zones]
		spec.TrustDomain = []string{spec.TrustDomain, name + ".example", "half" + half + ".example"}[domains]
		if isDivided && half == "1" {
			spec.Region = "far"
		}
		for _, g := range spec.Gateways {
			for j, address := range g.Addresses {
				if ip, err := netip.ParseAddr(address); err == nil {
					bytes := ip.AsSlice()
					bytes[len(bytes)-2] += byte(i + 1)
					ip, _ = netip.AddrFromSlice(bytes)
					g.Addresses[j] = ip.String()
				}
			}
		}
		ops = append(ops, fleettest.PutOp(t, intent.ClusterPath("edge", name), spec, "half", half, "pair", fmt.Sprint(i/2)))
	}
	return ops
}
