package server

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
)

// fleetClusters are the clusters of a random fleet. Each may run servers and
// clients.
var fleetClusters = []string{"a", "b", "c"}

// A kubernetesService is a host in a cluster.
type kubernetesService struct{ cluster, host string }

// randomIntents writes random intents. The store rejects conflicting intents, just as it would if they came
// from the REST API.
type randomIntents struct {
	t      *testing.T
	random *rand.Rand
	store  *memoryStore

	deployed map[kubernetesService]bool // all that were ever placed, because deleting an intent deletes no Service
	accepted map[intent.Kind]int
	writes   []string // all writes, for failure messages
}

func newRandomIntents(t *testing.T, random *rand.Rand) *randomIntents {
	t.Helper()
	f := &randomIntents{t: t, random: random, store: newMemoryStore(), deployed: map[kubernetesService]bool{}, accepted: map[intent.Kind]int{}}
	for i := range fleetClusters {
		f.write(f.cluster(i)...)
	}
	for range 60 {
		f.write(f.op()...)
	}
	t.Cleanup(func() {
		if t.Failed() {
			for _, w := range f.writes {
				t.Log(w)
			}
		}
	})
	return f
}

func (r *randomIntents) odds(percent int) bool { return r.random.IntN(100) < percent }

func (r *randomIntents) one(of ...string) string { return pick(r.random, of) }

// some returns a random selection of its arguments.
func (r *randomIntents) some(of ...string) []string {
	out := []string{}
	for _, s := range of {
		if r.odds(50) {
			out = append(out, s)
		}
	}
	return out
}

// change writes one random transaction.
func (r *randomIntents) change() {
	var ops []intent.Op
	for range pick(r.random, []int{1, 1, 2, 4}) {
		ops = append(ops, r.op()...)
	}
	r.write(ops...)
}

// write applies ops in one transaction. If the transaction is rejected, it applies them one by one.
func (r *randomIntents) write(ops ...intent.Op) {
	if r.store.Apply(ops...) == nil {
		r.record(ops)
		return
	}
	for _, op := range ops {
		if r.store.Apply(op) == nil {
			r.record([]intent.Op{op})
		}
	}
}

func (r *randomIntents) record(ops []intent.Op) {
	line := fmt.Sprint("revision ", r.store.State().Revision(), ":")
	for _, op := range ops {
		r.accepted[op.Path.Kind()]++
		line += fmt.Sprint("\n  ", op.Method, " ", op.Path)
		if op.Object != nil {
			line += fmt.Sprintf(" %+v", op.Object.Spec)
		}
	}
	r.writes = append(r.writes, line)

	st := r.store.State()
	for _, p := range []intent.Path{"g0/services/in0", "g0/services/in1", "g1/services/in0", "g1/services/in1"} {
		if service := st.Get("/v2/projects/p/groups/" + p); service != nil {
			host := service.ServiceSpec().ServiceName + "." + st.Namespace(service.Path) + ".svc.cluster.local"
			for _, cluster := range topology.ServerClusters(st, service) {
				r.deployed[kubernetesService{cluster.Name(), host}] = true
			}
		}
	}
}

// put returns the operation that stores a spec, or nil when the spec is invalid.
func (r *randomIntents) put(path intent.Path, spec intent.Spec) []intent.Op {
	o := &intent.Object{Path: path, Metadata: intent.Metadata{Name: path.Name()}, Spec: spec}
	if path.Kind() == intent.KindCluster {
		o.Metadata.Labels = map[string]string{"ring": r.one("0", "1")}
	}
	o.Normalize()
	if o.Validate() != nil {
		return nil
	}
	return []intent.Op{{Method: intent.Put, Path: path, Object: o}}
}

// op returns one random operation, or two that belong together.
func (r *randomIntents) op() []intent.Op {
	group := r.group()
	in := group + "/services/" + intent.Path(r.one("in0", "in1"))
	client := in + "/clients/" + intent.Path(r.one("c0", "c1"))
	rule := in + "/routes/" + intent.Path(r.one("r0", "r1"))
	out := group + "/external-services/" + intent.Path(r.one("o0", "o1"))
	switch n := r.random.IntN(100); {
	case n < 8:
		return r.cluster(r.random.IntN(len(fleetClusters)))
	case n < 18:
		return r.put(group, r.groupSpec())
	case n < 38:
		return r.put(in, r.service(group, in))
	case n < 55:
		return append(r.put(client, r.client()), r.put(client+"/rules/ap", r.clientRule())...)
	case n < 73:
		return r.put(rule, r.rule(in))
	case n < 84:
		return r.put(out, r.external())
	case n < 85:
		return []intent.Op{fleettest.RemoveOp(group)}
	case n < 88:
		return []intent.Op{fleettest.RemoveOp(in)}
	case n < 92:
		return []intent.Op{fleettest.RemoveOp(client)}
	case n < 96:
		return []intent.Op{fleettest.RemoveOp(rule)}
	}
	return []intent.Op{fleettest.RemoveOp(out)}
}

func (r *randomIntents) group() intent.Path {
	return intent.Path("/v2/projects/p/groups/" + r.one("g0", "g1"))
}

func (r *randomIntents) cluster(i int) []intent.Op {
	name := fleetClusters[i]
	spec := &v1.ClusterSpec{
		Network: &name, Region: r.one("eu", "us"), Zone: name, ConfigSourceHosts: []string{name + ".example"},
		Delivery: v1.Delivery(r.one("both", "both", "both", "xds", "bundle")),
	}
	east := v1.Gateway{
		Name: "eastwestgateway", Role: v1.EastWest, Namespace: r.one("istio-system", "istio-system", "ns1"),
		Addresses: []string{fmt.Sprintf("198.51.100.%d", 10*i+r.random.IntN(2))},
		Ports:     &v1.GatewayPorts{TLS: pick(r.random, []int{15443, 15444})},
	}
	if r.odds(20) {
		east.Addresses = nil
	}
	if r.odds(85) {
		spec.Gateways = append(spec.Gateways, east)
	}
	for _, g := range []v1.Gateway{{Name: "out", Role: v1.Egress}, {Name: "door", Role: v1.Ingress}} {
		g.Addresses = []string{fmt.Sprintf("203.0.113.%d", i)}
		g.Ports = &v1.GatewayPorts{HTTPS: pick(r.random, []int{443, 8443})}
		if r.odds(70) {
			spec.Gateways = append(spec.Gateways, g)
		}
	}
	return r.put(clusterPath(name), spec)
}

func (r *randomIntents) groupSpec() *intent.GroupSpec {
	spec := &intent.GroupSpec{Namespace: r.one("ns0", "ns1"), GatewayAPI: r.odds(10), SidecarScope: r.odds(30)}
	for _, app := range []string{"server", "web"} {
		p := intent.Placement{App: app}
		if r.odds(30) {
			p.Selector = &v1.Selector{MatchLabels: map[string]string{"ring": r.one("0", "1")}}
		}
		for _, c := range r.some(fleetClusters...) {
			p.Clusters = append(p.Clusters, intent.ClusterRef{ClusterProvider: "edge", Cluster: c})
		}
		spec.Placements = append(spec.Placements, p)
	}
	if r.odds(50) {
		spec.ServiceAccounts = map[string]string{"server": "server-sa", "web": "web-sa"}
	}
	return spec
}

func (r *randomIntents) service(group, in intent.Path) *v1.ServiceSpec {
	service := group.Name() + in.Name()
	spec := &v1.ServiceSpec{
		App: "server", Labels: map[string]string{"app": r.one(service, service, service+"x")}, ServiceName: r.one(service, service, service+"x", "shared"),
		Ports: []v1.ServicePort{
			{Port: pick(r.random, []int{80, 80, 8080}), Protocol: v1.Protocol(r.one("HTTP", "HTTP", "GRPC", "TCP", "TLS")), TargetPort: 8000},
		},
		Authorization: r.one("clients", "open"),
	}
	if r.odds(40) {
		spec.Ports = append(spec.Ports, v1.ServicePort{Port: pick(r.random, []int{81, 82}), Protocol: v1.Protocol(r.one("HTTP", "TCP")), TargetPort: 8001})
	}
	switch r.random.IntN(4) {
	case 0:
		spec.GlobalName = service + r.one(".one", ".two") + ".example"
	case 1:
		if spec.ServiceName != "shared" { // otherwise the name could collide with another service's name
			spec.GlobalName = spec.ServiceName + "." + r.one("ns0", "ns1") + ".svc.cluster.local"
		}
	}
	if r.odds(30) {
		spec.Expose = &v1.Expose{Hosts: []string{service + r.one("1", "2") + ".example.com"}}
	}
	if r.odds(40) {
		mode := r.one("local-first", "none", "weighted")
		spec.TrafficPolicy = &v1.TrafficPolicy{Locality: &v1.Locality{Mode: mode}}
		if mode == "weighted" {
			spec.TrafficPolicy.Locality.Weights = map[string]int{"edge/" + r.one(fleetClusters...): 100}
		}
	}
	spec.Scope = v1.Scope(r.one("", "fleet", "fleet", "region"))
	switch r.random.IntN(12) {
	case 0:
		spec.Mesh, spec.ServiceName = v1.MeshNone, "without-mesh"
	case 1:
		spec.Headless = true
	case 2:
		spec.Mesh = v1.MeshNoProxy
	case 3:
		spec.TLSMode = v1.TLSMode(r.one("SIMPLE", "DISABLE"))
	}
	return spec
}

func (r *randomIntents) client() *intent.ClientSpec {
	spec := &intent.ClientSpec{App: r.one("web", "web", "server"), Labels: map[string]string{"app": "web"}, Namespaces: []string{}, CIDRs: []string{}}
	if r.odds(40) {
		spec.Namespaces = r.some("ns0", "ns1", "istio-system")
	}
	if r.odds(30) {
		spec.Group = &intent.GroupRef{Project: "p", Group: r.group().Name()}
	}
	return spec
}

func (r *randomIntents) clientRule() *v1.ClientRuleSpec {
	return &v1.ClientRuleSpec{Action: pick(r.random, []v1.Action{v1.Allow, v1.Deny}), Paths: []string{r.one("*", "/a")}, Methods: []string{"*"}}
}

func (r *randomIntents) rule(in intent.Path) *v1.RouteSpec {
	spec := &v1.RouteSpec{Priority: r.random.IntN(2)}
	switch r.random.IntN(4) {
	case 0:
		spec.Match = []v1.Match{{Path: &v1.StringMatch{Prefix: r.one("/a", "/b")}}}
	case 1:
		spec.Match = []v1.Match{{Clients: []string{r.one("c0", "c1")}}}
	}
	version := func() *v1.Version {
		return &v1.Version{Labels: map[string]string{"version": r.one("v1", "v2", "v3")}}
	}
	for _, weight := range pick(r.random, [][]int{{100}, {70, 30}}) {
		s := v1.Split{Weight: weight}
		if r.odds(70) {
			s.Version = version()
		}
		if r.odds(50) || s.Version == nil {
			s.Cluster = "edge/" + r.one(fleetClusters...)
		}
		spec.Split = append(spec.Split, s)
	}
	switch r.random.IntN(5) {
	case 0:
		spec.Mirror = &v1.Mirror{Version: version()}
	case 1:
		if other := r.one("in0", "in1"); other != in.Name() {
			spec.Mirror = &v1.Mirror{Service: other}
		}
	}
	return spec
}

func (r *randomIntents) external() *v1.ExternalServiceSpec {
	spec := &v1.ExternalServiceSpec{
		App: r.one("web", "server"), Labels: map[string]string{"app": r.one("web", "server")}, Host: r.one("one.example.net", "two.example.net"),
		Port: pick(r.random, []int{80, 443, 8443}), Protocol: v1.Protocol(r.one("HTTP", "HTTP", "TLS")), EgressGateway: r.odds(50),
	}
	if spec.Protocol == "HTTP" && r.odds(60) {
		spec.TLS = &v1.ExternalServiceTLS{Mode: v1.OriginationMode(r.one("SIMPLE", "MUTUAL", "NONE"))}
		if spec.TLS.Mode == "MUTUAL" {
			spec.TLS.CredentialName = "theirs"
		}
	}
	return spec
}
