package rules

import (
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// transaction returns a Transact command with the given operations.
func transaction(ops ...intent.Op) Command { return Command{Kind: Transact, Ops: ops} }

// putOp returns an operation that stores an object without validating it. It applies defaults only to a service and its
// entries, because the store derives them from a document.
func putOp(p intent.Path, spec intent.Spec, labels map[string]string) intent.Op {
	if p.Service() != "" {
		spec.Normalize()
	}
	return intent.Op{Method: intent.Put, Path: p, Object: &intent.Object{Path: p, Metadata: intent.Metadata{Name: p.Name(), Labels: labels}, Spec: spec}}
}

// short returns the abbreviated paths of the values in seq, separated by spaces.
func short[T any](seq iter.Seq[T], path func(T) intent.Path) string {
	var out []string
	for v := range seq {
		out = append(out, shorten(string(path(v))))
	}
	return strings.Join(out, " ")
}

func TestSetQueries(t *testing.T) {
	labels := func(env string) map[string]string { return map[string]string{"env": env, "tier": "edge"} }
	group := func(ns string, placements ...intent.Placement) *intent.GroupSpec {
		return &intent.GroupSpec{Namespace: ns, Placements: placements}
	}
	web := &intent.GroupRef{Project: "p", Group: "web"}
	s := mustApply(t, state.New(), transaction(
		putOp(lengthen("C/acme/c"), &v1.ClusterSpec{}, labels("prod")), putOp(lengthen("C/acme/a"), &v1.ClusterSpec{}, labels("prod")),
		putOp(lengthen("C/acme/b"), &v1.ClusterSpec{}, labels("test")), putOp(lengthen("C/acme/d"), &v1.ClusterSpec{}, nil),
		putOp(lengthen("G/web"), group("shop",
			intent.Placement{App: "cart", Clusters: []intent.ClusterRef{{ClusterProvider: "acme", Cluster: "d"}, {ClusterProvider: "acme", Cluster: "a"}}, Selector: &v1.Selector{MatchLabels: map[string]string{"tier": "edge", "env": "prod"}}},
			intent.Placement{App: "front", Clusters: []intent.ClusterRef{{ClusterProvider: "acme", Cluster: "b"}}}), nil),
		putOp(lengthen("G/web-1"), group("pay", intent.Placement{App: "front", Selector: &v1.Selector{MatchLabels: map[string]string{"env": "test"}}}), nil),
		putOp(lengthen("G/web/S/cart"), &v1.ServiceSpec{App: "cart", Labels: map[string]string{"app": "cart"}, ServiceName: "cart", Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}, {Port: 9, Protocol: "TCP"}, {Name: "x", Port: 10, Protocol: "TCP"}}}, nil),
		putOp(lengthen("G/web/S/cart-2"), &v1.ServiceSpec{App: "none", Labels: map[string]string{"app": "none"}, ServiceName: "cart-2", Ports: []v1.ServicePort{{Protocol: "TCP"}}}, nil),
		putOp(lengthen("G/web-1/S/pay"), &v1.ServiceSpec{App: "front", Labels: map[string]string{"app": "front"}, ServiceName: "pay", Ports: []v1.ServicePort{{Protocol: "TCP"}}, GlobalName: "pay.example"}, nil),
		putOp(lengthen("G/web/S/cart/K/front"), &intent.ClientSpec{App: "front"}, nil),
		putOp(lengthen("G/web-1/S/pay/K/front"), &intent.ClientSpec{App: "front", Group: web}, nil),
		putOp(lengthen("G/web/X/one"), &intent.IstioResourceSpec{Clusters: intent.ClusterSelector{Selector: &v1.Selector{MatchLabels: map[string]string{"env": "test"}}}, Resource: v1.KubernetesObject{Kind: "Gateway"}}, nil),
		putOp(lengthen("G/web/X/two"), &intent.IstioResourceSpec{Clusters: intent.ClusterSelector{Clusters: []intent.ClusterRef{{ClusterProvider: "acme", Cluster: "a"}}}, Resource: v1.KubernetesObject{Kind: "Gateway", Metadata: v1.KubernetesMetadata{Name: "g", Namespace: "other"}}}, nil),
	))
	object := func(o *intent.Object) intent.Path { return o.Path }
	self := func(p intent.Path) intent.Path { return p }
	paths := func(list []intent.Path) string { return short(slices.Values(list), self) }
	get := func(shortPath string) *intent.Object { return s.Get(lengthen(shortPath)) }
	cart := get("G/web/S/cart")
	cartSpec := cart.ServiceSpec()
	for question, answer := range map[string][2]string{
		"all clusters":             {short(s.List(intent.KindCluster, ""), object), "C/acme/a C/acme/b C/acme/c C/acme/d"},
		"a collection":             {short(s.List(intent.KindService, "G/web"), object), ""},
		"a group's services":       {short(s.List(intent.KindService, lengthen("G/web")), object), "G/web/S/cart G/web/S/cart-2"},
		"a page":                   {short(s.ListAfter(intent.KindCluster, "", lengthen("C/acme/b")), object), "C/acme/c C/acme/d"},
		"after a missing path":     {short(s.ListAfter(intent.KindCluster, "", lengthen("C/acme/aa")), object), "C/acme/b C/acme/c C/acme/d"},
		"children":                 {short(s.Children(lengthen("G/web")), object), "G/web/S/cart G/web/S/cart-2 G/web/S/cart/K/front G/web/X/one G/web/X/two"},
		"cluster's children":       {short(s.Children(lengthen("C/acme/a")), object), ""},
		"service's children":       {short(s.Children(lengthen("G/web/S/cart-2")), object), ""},
		"placed by name and label": {paths(topology.ServerClusters(s, cart)), "C/acme/a C/acme/c C/acme/d"},
		"placed nowhere":           {paths(topology.ServerClusters(s, get("G/web/S/cart-2"))), ""},
		"client":                   {paths(topology.ClientClusters(s, get("G/web/S/cart/K/front"))), "C/acme/b"},
		"client of another group":  {paths(topology.ClientClusters(s, get("G/web-1/S/pay/K/front"))), "C/acme/b"},
		"no such group":            {paths(topology.ClustersOfApp(s, "G/none", "front")), ""},
		"guests":                   {short(s.CrossGroupClients(lengthen("G/web")), self), "G/web-1/S/pay/K/front"},
		"selected by":              {short(topology.SelectingDifferently(s, state.Change{New: &intent.Object{Metadata: intent.Metadata{Labels: labels("test")}}}), object), "G/web-1 G/web/X/one"},
		"host":                     {s.Host(cart) + " " + s.Host(get("G/web-1/S/pay")), "cart.shop.mesh.internal pay.example"},
		"resource namespace":       {s.ResourceNamespace(get("G/web/X/one")) + " " + s.ResourceNamespace(get("G/web/X/two")), "shop other"},
		"ports":                    {cartSpec.AllPorts()[0].Name + " " + cartSpec.AllPorts()[1].Name + " " + cartSpec.AllPorts()[2].Name, "http-80 tcp-9 x"},
		"TLS":                      {string(cartSpec.EffectiveTLSMode() + " " + (&v1.ServiceSpec{TLSMode: v1.TLSDisable}).EffectiveTLSMode()), "ISTIO_MUTUAL DISABLE"},
		"cluster name":             {lengthen("C/acme/a").ClusterName() + cart.Path.ClusterName(), "acme/a"},
		"unknown VIP":              {s.VIP("x").V4.String(), "invalid IP"},
	} {
		if diff := cmp.Diff(answer[1], answer[0]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", question, diff)
		}
	}
	if !cartSpec.IsHTTP() || get("G/web/S/cart-2").ServiceSpec().IsHTTP() {
		t.Error("IsHTTP is wrong")
	}
	for range s.Children(lengthen("G/web")) {
		break // the iterator must support stopping early
	}
}
