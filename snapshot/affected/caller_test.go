package affected

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func TestSkippedClustersDoNotChange(t *testing.T) {
	skipped := 0
	for e := range fleettest.RandomCallerEdits(t, 100) {
		units, _, clustersOf := ChangedClusters(e.Old, e.New, e.Changes)
		for _, path := range units {
			var all, listed []intent.Path
			for _, st := range []*state.State{e.Old, e.New} {
				if unit := st.Get(path); unit != nil {
					all = state.UniteClusters(all, plan.UnitClusters(st, unit))
					listed = state.UniteClusters(listed, clustersOf(st, unit))
				}
			}
			for _, cluster := range all {
				if slices.Contains(listed, cluster) {
					continue
				}
				skipped++
				if diff := cmp.Diff(outputOf(e.Old, path, cluster), outputOf(e.New, path, cluster)); diff != "" {
					t.Fatalf("%s: %s was skipped on %s (-before +after):\n%s", e.Name, path, cluster, diff)
				}
			}
		}
	}
	if skipped == 0 {
		t.Error("no cluster was skipped")
	}
}

// outputOf describes the objects and problems of a unit on a cluster.
func outputOf(st *state.State, path, cluster intent.Path) (out []string) {
	unit := st.Get(path)
	if unit == nil || !slices.Contains(plan.UnitClusters(st, unit), cluster) {
		return nil
	}
	configs, problems := generate.Configs(plan.Build(st, unit, st.Get(cluster)))
	for _, c := range configs {
		out = append(out, fmt.Sprint(c.Namespace, c.Name, c.Labels, c.Annotations, c.Origins, resource.MustMarshal(c.Spec)))
	}
	return append(out, fmt.Sprint(problems))
}

func TestOtherCallersAreSkipped(t *testing.T) {
	const amf = "/v2/projects/net/groups/core-0/services/amf"
	carrier := fleettest.Carrier{Sites: 3, Regions: 1}
	write := func(ops ...intent.Op) rules.Command { return rules.Command{Kind: rules.Transact, Ops: ops} }
	apply := func(documents string) rules.Command {
		return write(slices.Concat(fleettest.ParseWrites(t, documents)...)...)
	}
	quarantine := rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: intent.ClusterPath("edge", "site-2")}}
	all := []string{"core-0", "site-0", "site-1", "site-2"}

	for name, test := range map[string]struct {
		command rules.Command
		want    []string
	}{
		"a new site":    {apply(carrier.NextSite()), []string{"core-0", "site-3"}},
		"a revocation":  {write(fleettest.RemoveOp(amf + "/clients/site-1-f0")), []string{"core-0", "site-1"}},
		"a quarantine":  {quarantine, []string{"core-0", "site-2"}},
		"a route":       {apply(carrier.CoreService(0, 0, "routes: [{name: slow, timeout: 9s}]")), all},
		"a new address": {apply(carrier.CoreCluster(0, "203.0.113.1")), all},
	} {
		m := fleettest.NewMemoryStore()
		m.MustApply(t, apply(carrier.Documents()).Ops...)
		old := m.State()
		if err := m.Run(test.command); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		next := m.State()
		transactions, _ := m.Since(old.Revision())

		_, _, clustersOf := ChangedClusters(old, next, ChangesOf(transactions))
		var got []string
		for _, cluster := range state.UniteClusters(clustersOf(old, old.Get(amf)), clustersOf(next, next.Get(amf))) {
			got = append(got, cluster.Name())
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// A cluster that runs a mirror's target plans that target with all of its clients, even if it merely calls the mirrored service.
func TestServersOfMirrorAreNotSkipped(t *testing.T) {
	const services = "/v2/projects/p/groups/g/services/"
	m := fleettest.Clusters(t, 3)
	m.MustApply(t, slices.Concat(fleettest.ParseWrites(t, fleettest.FormatDocument("Group", "name: g, project: p",
		"apps: {a: {labels: {app: a}}, b: {labels: {app: b}}}",
		"placements: [{apps: [a], clusters: [c0]}, {apps: [b, web], clusters: [c1]}, {apps: [till], clusters: [c2]}]")+
		fleettest.FormatDocument("Service", "name: b, project: p, group: g", "port: 80, protocol: HTTP, clients: [web, till]")+
		fleettest.FormatDocument("Service", "name: a, project: p, group: g", "port: 80, protocol: HTTP, clients: [web]",
			"routes: [{name: copy, mirror: {service: b}}]"))...)...)

	old, next, changes := m.MustChange(t, fleettest.RemoveOp(services+"b/clients/till"))
	_, _, clustersOf := ChangedClusters(old, next, changes)
	if got := clustersOf(next, next.Get(services+"a")); !slices.Contains(got, fleettest.ClusterPath(1)) {
		t.Errorf("the mirrored service is regenerated only on %v", got)
	}
}

// A conflict can depend on one client, and apply to all callers.
func TestCallersOfServiceInConflictAreNotSkipped(t *testing.T) {
	const service = "/v2/projects/p/groups/g/services/api"
	m := fleettest.Clusters(t, 3)
	apply := func(documents string) { m.MustApply(t, slices.Concat(fleettest.ParseWrites(t, documents)...)...) }
	apply(fleettest.FormatDocument("Group", "name: g, project: p",
		"placements: [{apps: [api], clusters: [c0]}, {apps: [web], clusters: [c1]}, {apps: [till], clusters: [c2]}]") +
		fleettest.FormatDocument("Service", "name: api, project: p, group: g",
			"labels: {app: api}, port: 80, protocol: HTTP, clients: [web, till], routes: [{name: slow, timeout: 9s}]") +
		fleettest.FormatDocument("IstioResource", "name: own, project: p, group: g", "selector: {own: routes}",
			"resource: {apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: own}, "+
				"spec: {hosts: [api.p.mesh.internal], http: [{directResponse: {status: 418}}]}}"))
	apply(fleettest.FormatDocument("Cluster", "name: c1, labels: {own: routes}", ""))

	old, next, changes := m.MustChange(t, fleettest.RemoveOp(service+"/clients/till"))
	if len(topology.Conflicts(next, next.Get(service))) == 0 {
		t.Fatal("the service has no conflict")
	}
	if clusters, areKnown := findCallerChanges(old, next, changes).clustersOf(service); areKnown {
		t.Errorf("the service is regenerated only on %v", clusters)
	}
}
