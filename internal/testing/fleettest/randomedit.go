package fleettest

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/seeds"
)

// An Edit is a write that a store has accepted.
type Edit struct {
	Name     string // identifies the write in a failure
	Store    *MemoryStore
	Old, New *state.State
	Changes  []state.Change
}

// RandomEdits yields the accepted writes among a number of random attempts, for each of a few random fleets. Tests use
// them to compare a shortcut with the full computation.
func RandomEdits(t testing.TB, attempts int) iter.Seq[Edit] {
	return randomEdits(t, attempts, (*FleetBuilder).randomCommand)
}

// randomEdits yields the accepted results of nextCommand, which gets the versions of objects that it may write.
func randomEdits(t testing.TB, attempts int, nextCommand func(*FleetBuilder, []intent.Op) rules.Command) iter.Seq[Edit] {
	fleets := 12
	if testing.Short() {
		fleets = 3
	}
	size := FleetSize{Clusters: 5, Groups: 2, PerGroup: 3, Namespaces: 2}
	return func(yield func(Edit) bool) {
		for _, seed := range seeds.New(fleets) {
			roll := SeededDice(seed)
			fleet := RandomFleet(t, roll, size, NewTally())
			versions := slices.Concat(fleet.Writes, RandomFleet(t, roll, size, NewTally()).Writes)
			if seed%3 == 0 {
				versions = workingFleet(t)
				fleet.Store = NewMemoryStore()
				fleet.Store.MustApply(t, versions...)
			}
			initial := fleet.Store
			for i := range attempts {
				if i%20 == 0 { // before deletions have emptied the fleet
					fleet.Store = initial.Copy()
				}
				old := fleet.Store.State()
				if fleet.Store.Run(nextCommand(fleet, versions)) != nil {
					continue
				}
				transactions, _ := fleet.Store.Since(old.Revision())
				if len(transactions) == 0 {
					continue
				}
				changes := transactions[0].Changes
				name := fmt.Sprintf("RAPID_SEED=%d, write %d of %v", seed, i, state.ChangedPaths(changes))
				if !yield(Edit{Name: name, Store: fleet.Store, Old: old, New: fleet.Store.State(), Changes: changes}) {
					return
				}
			}
		}
	}
}

// workingFleet returns the writes of a fleet in which all calls succeed. In a random fleet, some calls always fail.
func workingFleet(t testing.TB) (ops []intent.Op) {
	const header = "---\napiVersion: meshwright.io/v1\n"
	var text string
	for i := range 3 {
		text += header + fmt.Sprintf(`kind: Cluster
metadata: {name: c%d, labels: {ring: "%[1]d", core: "", site: "0"}}
spec:
  network: c%[1]d
  gateways:
  - {name: peers, role: eastwest, addresses: [192.0.2.1%[1]d]}
  - {name: in, role: ingress, addresses: [192.0.2.2%[1]d], tcpPorts: [{port: 5432, targetPort: 5432}]}
`, i)
	}
	text += header + `kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: web}}, stock: {labels: {app: stock}}}
  placements: [{apps: [web], selector: {core: ""}}, {apps: [stock], selector: {ring: "0"}}, {apps: [till], selector: {ring: "1"}}]
` + header + `kind: Service
metadata: {name: web, project: shop, group: prod}
spec: {port: 5432, protocol: TCP, expose: {hosts: [web.example.com]}, clients: [{name: partner, cidrs: [10.0.0.0/8]}]}
` + header + `kind: Service
metadata: {name: stock, project: shop, group: prod}
spec: {port: 80, protocol: HTTP, clients: [web, {name: till, allow: [GET /*], deny: [GET /admin]}]}
`
	return slices.Concat(ParseWrites(t, text)...)
}

// randomCommand returns a write that uses some of versions, or that changes a cluster.
func (b *FleetBuilder) randomCommand(versions []intent.Op) rules.Command {
	if b.roll("quarantine", 40) == 0 {
		cluster := ClusterPath(b.roll("cluster", b.size.Clusters))
		return rules.Command{Kind: rules.Quarantine, At: Epoch, Quarantine: &rules.QuarantineChange{Cluster: cluster}}
	}
	ops := b.randomOps(versions)
	if b.roll("two changes", 4) == 0 {
		ops = append(ops, b.randomOps(versions)...)
	}
	return rules.Command{Kind: rules.Transact, At: Epoch, Ops: ops}
}

func (b *FleetBuilder) randomOps(versions []intent.Op) []intent.Op {
	st := b.Store.State()
	kinds := []intent.Kind{
		intent.KindCluster, intent.KindCluster, intent.KindGroup, intent.KindService, intent.KindService, intent.KindClient,
		intent.KindClientRule, intent.KindRoute, intent.KindExternalService, intent.KindIstioResource,
	}
	kind := kinds[b.roll("kind", len(kinds))]
	versions = slices.DeleteFunc(slices.Clone(versions), func(op intent.Op) bool { return op.Path.Kind() != kind })
	if len(versions) == 0 {
		return nil
	}
	op := versions[b.roll("version", len(versions))]
	stored := st.Get(op.Path)

	switch choice := b.roll("edit", 6); {
	case stored == nil:
	case choice == 0 && kind != intent.KindGroup:
		op = RemoveOp(op.Path)
	case choice == 1 && kind == intent.KindService:
		return b.renameService(stored)
	case choice == 1 && kind == intent.KindIstioResource:
		return []intent.Op{RemoveOp(op.Path), PutOp(b.t, op.Path+"-renamed", CopySpec(op.Path, stored.Spec))}
	case choice <= 4:
		if edited := b.editOneField(stored); edited != nil {
			op.Object = edited
		}
	}
	return []intent.Op{op}
}

// editOneField returns a valid copy of o with a small change, or nil.
func (b *FleetBuilder) editOneField(o *intent.Object) *intent.Object {
	edited := PutOp(b.t, o.Path, CopySpec(o.Path, o.Spec)).Object
	edited.Metadata.Labels = maps.Clone(o.Metadata.Labels)
	switch spec := edited.Spec.(type) {
	case *v1.ClusterSpec:
		if b.roll("gateway", 3) == 0 {
			role := b.one("role", string(v1.Ingress), string(v1.EastWest))
			spec.DNS = nil
			spec.Gateways = slices.DeleteFunc(spec.Gateways, func(g v1.Gateway) bool { return string(g.Role) == role })
		} else {
			edited.Metadata.AddLabel(b.one("key", "ring", "core", "site", "site", "unused"), b.one("value", "", "0", "1"))
		}
	case *v1.ServiceSpec:
		if b.bool("exposure") {
			unused := cmp.Or(spec.EMCO.UnusedExpose, &v1.Expose{Hosts: b.uniqueHosts()})
			spec.EMCO.UnusedExpose = spec.Expose
			spec.Expose = nil
			if spec.EMCO.UnusedExpose == nil {
				spec.Expose = unused
			}
		} else {
			spec.Scope = "label:site" // no selector reads this label
		}
	case *v1.ClientRuleSpec:
		spec.Action = v1.Action(b.one("action", string(v1.Allow), string(v1.Deny)))
	default:
		return nil
	}
	if edited.Validate() != nil {
		return nil
	}
	return edited
}

// renameService returns the operations that replace a service's document with a copy that has another name and scope.
func (b *FleetBuilder) renameService(service *intent.Object) []intent.Op {
	renamed := service.Path + "-renamed"
	spec := CopySpec(service.Path, service.ServiceSpec())
	spec.Scope = v1.ScopeCluster
	object := &intent.Object{Path: renamed, Metadata: intent.Metadata{Name: renamed.Name()}, Spec: spec}
	if object.Validate() != nil {
		return nil
	}
	ops := []intent.Op{RemoveOp(service.Path), {Method: intent.Put, Path: renamed, Object: object}}
	for client := range b.Store.State().List(intent.KindClient, service.Path) {
		ops = append(ops, PutOp(b.t, renamed+client.Path[len(service.Path):], CopySpec(client.Path, client.Spec)))
	}
	return ops
}
