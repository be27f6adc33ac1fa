package fleettest

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// Fleet returns a store with n clusters, and a group with one service that runs on cluster
// 0 and has a client on cluster 1.
func Fleet(t testing.TB, n int) *MemoryStore {
	t.Helper()
	m := NewMemoryStore()
	for i := range n {
		m.MustApply(t, PutOp(t, ClusterPath(i), ClusterSpec(i), "index", fmt.Sprint(i)))
	}
	m.MustApply(t, GroupOps(t, 0, GroupSpec("shop", 0, 1))...)
	m.MustApply(t, ServiceOps(t, 0, 0)...)
	return m
}

// Clusters returns a store with n clusters that have no labels, and nothing else.
func Clusters(t testing.TB, n int) *MemoryStore {
	t.Helper()
	m := NewMemoryStore()
	for i := range n {
		m.MustApply(t, PutOp(t, ClusterPath(i), ClusterSpec(i)))
	}
	return m
}

// PutOp returns an operation that stores an object. labels holds alternating keys and values.
func PutOp(t testing.TB, path intent.Path, spec intent.Spec, labels ...string) intent.Op {
	t.Helper()
	o := &intent.Object{Path: path, Metadata: intent.Metadata{Name: path.Name()}, Spec: spec}
	for i := 0; i+1 < len(labels); i += 2 {
		if o.Metadata.Labels == nil {
			o.Metadata.Labels = map[string]string{}
		}
		o.Metadata.Labels[labels[i]] = labels[i+1]
	}
	o.Normalize()
	if err := o.Validate(); err != nil {
		t.Fatal(err)
	}
	return intent.Op{Method: intent.Put, Path: path, Object: o}
}

// RemoveOp returns an operation that deletes an object and everything below it.
func RemoveOp(path intent.Path) intent.Op {
	return intent.Op{Method: intent.Delete, Path: path, Cascade: true}
}

// ClusterPath returns the path of cluster i, which is named c0, c1 and so on.
func ClusterPath(i int) intent.Path { return intent.ClusterPath("edge", fmt.Sprint("c", i)) }

// ClusterRefs returns references to the clusters with the given numbers.
func ClusterRefs(clusters ...int) (refs []intent.ClusterRef) {
	for _, i := range clusters {
		refs = append(refs, intent.ClusterRef{ClusterProvider: "edge", Cluster: ClusterPath(i).Name()})
	}
	return refs
}

// ClusterSpec returns a cluster with an east-west gateway.
func ClusterSpec(i int) *v1.ClusterSpec {
	return &v1.ClusterSpec{
		Network: new(fmt.Sprint("net-", i)), Region: "r1", Zone: fmt.Sprint("z", i),
		Gateways: []v1.Gateway{{Name: "eastwestgateway", Role: v1.EastWest, Addresses: []string{fmt.Sprintf("10.%d.%d.1", i/250, i%250)}}},
	}
}

// GroupPath returns the path of group i, which is named g0, g1 and so on.
func GroupPath(i int) intent.Path {
	return intent.Path(fmt.Sprintf("/v2/projects/p/groups/g%d", i))
}

// GroupSpec returns a group whose apps, server and client, run on one cluster each.
func GroupSpec(namespace string, server, client int) *intent.GroupSpec {
	return &intent.GroupSpec{Namespace: namespace, Placements: []intent.Placement{
		{App: "server", Clusters: ClusterRefs(server)}, {App: "client", Clusters: ClusterRefs(client)},
	}}
}

// GroupOps returns the operations that store a group.
func GroupOps(t testing.TB, i int, spec *intent.GroupSpec) []intent.Op {
	return []intent.Op{PutOp(t, GroupPath(i), spec)}
}

// ServicePath returns the path of a service in a group.
func ServicePath(group, i int) intent.Path {
	return GroupPath(group) + intent.Path(fmt.Sprintf("/services/in%d", i))
}

// ServiceSpec returns an HTTP service of the app server.
func ServiceSpec(i int) *v1.ServiceSpec {
	return &v1.ServiceSpec{
		App:         "server",
		Labels:      map[string]string{"app": fmt.Sprint("server", i)},
		ServiceName: fmt.Sprint("svc", i),
		Ports:       []v1.ServicePort{{Port: 8080, Protocol: "HTTP"}},
	}
}

// ClientSpec returns a client with a service account.
func ClientSpec() *intent.ClientSpec {
	return &intent.ClientSpec{
		App:            "client",
		Labels:         map[string]string{"app": "client"},
		Namespaces:     []string{},
		CIDRs:          []string{},
		ServiceAccount: "client",
	}
}

// ClientRuleSpec returns a client rule that allows one method at the path /.
func ClientRuleSpec(method string) *v1.ClientRuleSpec {
	return &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"/"}, Methods: []string{method}}
}

// ServiceOps returns the operations that store a service with a client and a client
// rule.
func ServiceOps(t testing.TB, group, i int) []intent.Op {
	in := ServicePath(group, i)
	return []intent.Op{
		PutOp(t, in, ServiceSpec(i)),
		PutOp(t, in+"/clients/c", ClientSpec()),
		PutOp(t, in+"/clients/c/rules/ap", ClientRuleSpec("GET")),
	}
}

// IstioResourcePath returns the path of an Istio resource in a group.
func IstioResourcePath(group, i int) intent.Path {
	return GroupPath(group) + intent.Path(fmt.Sprint("/istio-resources/r", i))
}

// IstioResourceSpec returns an IstioResource that places a VirtualService on the given clusters.
func IstioResourceSpec(name string, clusters ...int) *intent.IstioResourceSpec {
	spec := &intent.IstioResourceSpec{Resource: v1.KubernetesObject{
		APIVersion: "networking.istio.io/v1", Kind: "VirtualService", Metadata: v1.KubernetesMetadata{Name: name},
		Spec: json.RawMessage(`{"hosts":["h.example.com"],"http":[{"route":[{"destination":{"host":"h.example.com"}}]}]}`),
	}}
	spec.Clusters.Clusters = ClusterRefs(clusters...)
	return spec
}

// PutJSON stores one object in its stored form. i is the time of the write in seconds. New tests use [ApplyDocuments].
func PutJSON(t testing.TB, st *state.State, i int, key string, body []byte) *state.State {
	t.Helper()
	path, _, err := intent.ParsePath(key)
	if err != nil {
		t.Fatal(err)
	}
	o, err := intent.DecodeObject(path, body, json.Unmarshal)
	if err != nil {
		t.Fatal(err)
	}
	o.Metadata.Name = path.Name()
	o.Normalize()
	if err := o.Validate(); err != nil {
		t.Fatal(err)
	}
	return MustTransact(t, st, timeOfWrite(i), intent.Op{Method: intent.Put, Path: path, Object: o})
}

// MustTransact applies a transaction to st and returns the new State. It fails the test if the transaction is
// rejected.
func MustTransact(t testing.TB, st *state.State, at time.Time, ops ...intent.Op) *state.State {
	t.Helper()
	next, _, err := rules.Apply(st, rules.Command{Kind: rules.Transact, At: at, Ops: ops})
	if err != nil {
		t.Fatal(err)
	}
	return next
}
