package fleettest

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/topology"
)

// Dice returns a random number from 0 to n-1. label identifies the draw in failure reports.
type Dice func(label string, n int) int

// RapidDice returns Dice for a rapid test, which shrinks a failure to the smallest failing fleet.
func RapidDice(rt *rapid.T) Dice {
	return func(label string, n int) int { return rapid.IntRange(0, n-1).Draw(rt, label) }
}

// SeededDice returns Dice that produce the same sequence for the same seed.
func SeededDice(seed uint64) Dice {
	r := rand.New(rand.NewPCG(seed, 0))
	return func(_ string, n int) int { return r.IntN(n) }
}

var fleetSeed = flag.Uint64("fleet-seed", 0, "the one seed for random fleets, to repeat a failure")

// FleetSeeds returns the value of -fleet-seed if that flag is set. Otherwise it returns three seeds from
// [seeds.New], or one seed with -short.
func FleetSeeds() []uint64 {
	if *fleetSeed != 0 {
		return []uint64{*fleetSeed}
	}
	if testing.Short() {
		return seeds.New(1)
	}
	return seeds.New(3)
}

// FleetSize specifies a fleet's number of clusters, groups, services per group, and namespaces.
type FleetSize struct {
	Clusters, Groups, PerGroup, Namespaces int
}

// FleetBuilder builds a random fleet.
type FleetBuilder struct {
	t      testing.TB
	roll   Dice
	size   FleetSize
	Store  *MemoryStore
	tally  *Tally
	Writes []intent.Op // the accepted writes, in order

	hasAmbient bool
	number     int            // index of the current cluster
	in         *intent.Object // the group of the current service
	names      int            // number of unique names generated so far
}

// RandomFleet builds a random fleet: first the clusters, then the groups, then the groups' children. Some
// clusters are then updated to remove their gateways or gateway addresses.
func RandomFleet(t testing.TB, roll Dice, size FleetSize, tally *Tally) *FleetBuilder {
	t.Helper()
	b := &FleetBuilder{t: t, roll: roll, size: size, Store: NewMemoryStore(), tally: tally}
	b.hasAmbient = b.bool("ambient")
	for i := range size.Clusters {
		b.cluster(i)
	}
	for g := range size.Groups {
		b.group(g)
	}
	for g := range size.Groups {
		for i := range size.PerGroup {
			b.service(g, i)
		}
		for i := range (size.PerGroup + 1) / 2 {
			b.external(g, i)
			b.istioResource(g, i)
		}
	}
	return b
}

func (b *FleetBuilder) cluster(i int) {
	b.number = i
	spec := fill(b, ClusterPath(i), &v1.ClusterSpec{}, clusterFields)
	labels := map[string]string{"ring": fmt.Sprint(i % 5)}
	if i%3 == 0 {
		labels["core"] = ""
	}
	b.put(ClusterPath(i), spec, labels)
	switch b.one("then", "stays", "stays", "stays", "stays", "stays", "stays", "loses its addresses", "loses its gateways") {
	case "loses its addresses":
		spec = CopySpec(ClusterPath(i), spec)
		for g := range spec.Gateways {
			spec.Gateways[g].Addresses = nil
			spec.Gateways[g].Ports.TLS += 1000 * b.roll("and moves", 2)
		}
		b.put(ClusterPath(i), spec, labels)
	case "loses its gateways":
		spec = CopySpec(ClusterPath(i), spec)
		spec.Gateways = nil
		b.put(ClusterPath(i), spec, labels)
	}
}

func (b *FleetBuilder) group(g int) {
	spec := &intent.GroupSpec{Namespace: fmt.Sprint("ns", b.roll("namespace", b.size.Namespaces))}
	for _, app := range []string{"server", "web", "job"} {
		p := intent.Placement{App: app}
		first := b.roll(app+" from", b.size.Clusters)
		n := 1 + b.roll(app+" on", 3)
		for i := range n {
			p.Clusters = append(p.Clusters, ClusterRefs((first+i)%b.size.Clusters)...)
		}
		spec.Placements = append(spec.Placements, p)
	}
	b.put(GroupPath(g), fill(b, GroupPath(g), spec, groupFields), nil)
}

func (b *FleetBuilder) service(g, i int) {
	p := ServicePath(g, i)
	b.in = b.Store.State().Get(GroupPath(g))
	spec := &v1.ServiceSpec{
		App:         "server",
		Labels:      map[string]string{"app.kubernetes.io/name": fmt.Sprintf("s%d", i)},
		ServiceName: fmt.Sprintf("svc%d-%d", g, i),
		Ports:       []v1.ServicePort{{Port: 80, Protocol: "HTTP"}},
	}
	spec = fill(b, p, spec, serviceFields)
	if !b.put(p, spec, nil) {
		return
	}
	b.children(p, spec)
	if b.roll("another intent of the service", 4) == 0 {
		more := fill(b, p, CopySpec(p, spec), sameServiceFields)
		p += "-more"
		if b.put(p, more, nil) {
			b.children(p, more)
		}
	}
}

// children adds clients and routes to a service.
func (b *FleetBuilder) children(p intent.Path, spec *v1.ServiceSpec) {
	for _, name := range b.some("clients", "one", "ONE", "two-"+strings.Repeat("long-", 11)+"name") {
		client := p + "/clients/" + intent.Path(name)
		base := &intent.ClientSpec{App: "web", Labels: map[string]string{"app": "web"}, Namespaces: []string{}, CIDRs: []string{}}
		filled := fill(b, client, base, clientFields)
		if canEnd := !b.hasAmbient && spec.HasSidecar() && spec.RestrictsCallers(); !canEnd {
			filled.Until = ""
		}
		if !spec.HasSidecar() || !spec.RestrictsCallers() {
			filled.AdmittedBy = nil
		}
		b.put(client, filled, nil)
		for _, name := range b.some("client rules", "x", "y") {
			rule := client + "/rules/" + intent.Path(name)
			base := &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"*"}, Methods: []string{"*"}}
			b.put(rule, fill(b, rule, base, clientRuleFields), nil)
		}
	}
	for n, name := range b.some("routes", "r1", "r2") {
		b.route(p+"/routes/"+intent.Path(name), n+len(p.Name())%2, spec.Ports[0].Protocol.IsHTTP())
	}
}

// route adds a route. For a non-HTTP service the rule contains only a split, because the other
// fields require HTTP.
func (b *FleetBuilder) route(p intent.Path, n int, http bool) {
	spec := &v1.RouteSpec{Priority: 10 * (n + 1), Split: versions}
	if http {
		spec = &v1.RouteSpec{Priority: 10 * (n + 1), Match: []v1.Match{{Path: &v1.StringMatch{Prefix: "/" + p.Name()}}}, Timeout: "5s"}
		spec = fill(b, p, spec, routeFields)
	}
	b.put(p, spec, nil)
}

func (b *FleetBuilder) external(g, i int) {
	p := GroupPath(g) + intent.Path(fmt.Sprint("/external-services/out", i))
	spec := &v1.ExternalServiceSpec{
		App:      b.one("caller", "web", "job"),
		Host:     b.unique() + ".example.net",
		Port:     443,
		Protocol: "TLS",
	}
	b.put(p, fill(b, p, spec, externalServiceFields), nil)
}

func (b *FleetBuilder) istioResource(g, i int) {
	spec := IstioResourceSpec(b.one("name", "x", "y", "z"), b.roll("on", b.size.Clusters))
	b.put(IstioResourcePath(g, i), fill(b, IstioResourcePath(g, i), spec, istioResourceFields), nil)
}

// unique returns a name that is unique within the fleet.
func (b *FleetBuilder) unique() string {
	b.names++
	return fmt.Sprint("u", b.names)
}

// server returns a random cluster that runs the current service, as provider/cluster.
func (b *FleetBuilder) server(label string) string {
	on := topology.ClustersOfApp(b.Store.State(), b.in.Path, "server")
	return on[b.roll(label, len(on))].ClusterName()
}

func (b *FleetBuilder) bool(label string) bool { return b.roll(label, 2) == 1 }

func (b *FleetBuilder) one(label string, of ...string) string { return of[b.roll(label, len(of))] }

func (b *FleetBuilder) some(label string, of ...string) []string {
	out := []string{}
	for _, s := range of {
		if b.bool(label + " " + s) {
			out = append(out, s)
		}
	}
	return out
}

// optionalField sets one field of an intent, and any other fields that are required to make it valid. When you
// add a field to an intent kind, set it in an entry of that kind's table. A new entry or roll changes the fleet of
// every seed, including the seeds that tests list because they found a bug.
type optionalField[S intent.Spec] struct {
	name string
	odds int
	set  func(b *FleetBuilder, s S)
}

// fill returns base with a random subset of fields set. It skips any field that fails validation, because the
// field conflicts with another field.
func fill[S intent.Spec](b *FleetBuilder, p intent.Path, base S, fields []optionalField[S]) S {
	have := base
	for _, f := range fields {
		if b.roll(f.name+"?", 100) >= f.odds {
			continue
		}
		next := CopySpec(p, have)
		f.set(b, next)
		b.tally.propose(next)
		row := b.tally.row(string(p.Kind()), f.name)
		if err := newNormalized(p, CopySpec(p, next)).Validate(); err != nil {
			row.refuse(err)
			continue
		}
		row.accepted++
		have = next
	}
	return have
}

// CopySpec returns a deep copy of spec, which belongs to the object at path p.
func CopySpec[S intent.Spec](p intent.Path, spec S) S {
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{}, "spec": spec})
	if err != nil {
		panic(err) // only test values are marshaled here
	}
	o, err := intent.DecodeObject(p, body, json.Unmarshal)
	if err != nil {
		panic(err)
	}
	return o.Spec.(S)
}

// newNormalized returns an object with the defaults of its kind.
func newNormalized(p intent.Path, spec intent.Spec) *intent.Object {
	o := &intent.Object{Path: p, Metadata: intent.Metadata{Name: p.Name()}, Spec: spec}
	o.Normalize()
	return o
}

// put stores an object and reports whether the write was accepted.
func (b *FleetBuilder) put(p intent.Path, spec intent.Spec, labels map[string]string) bool {
	b.tally.propose(spec)
	o := newNormalized(p, spec)
	o.Metadata.Labels = labels
	op := intent.Op{Method: intent.Put, Path: p, Object: o}
	row := b.tally.row(string(p.Kind()), "")
	err := o.Validate()
	if err == nil {
		err = b.Store.Apply(op)
	}
	if err != nil {
		if strings.Contains(err.Error(), "can't be written as a document") { // all valid objects can
			b.t.Errorf("%s: %v", p, err)
		}
		row.refuse(err)
		return false
	}
	row.accepted++
	b.Writes = append(b.Writes, op)
	return true
}

// Shuffle returns ops in random order. Operations on the same path keep their relative order.
func Shuffle(ops []intent.Op, roll Dice) []intent.Op {
	byPath := map[intent.Path][]intent.Op{}
	out := slices.Clone(ops)
	for _, op := range ops {
		byPath[op.Path] = append(byPath[op.Path], op)
	}
	for i := range out {
		j := i + roll("shuffle", len(out)-i)
		out[i], out[j] = out[j], out[i]
	}
	for i, op := range out {
		out[i] = byPath[op.Path][0]
		byPath[op.Path] = byPath[op.Path][1:]
	}
	return out
}
