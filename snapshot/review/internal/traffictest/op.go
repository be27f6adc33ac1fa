package traffictest

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// AccountsOp returns the operation that stores a group whose apps run on the first cluster. accounts maps each
// app to its service account.
func AccountsOp(t *testing.T, group intent.Path, namespace string, accounts map[string]string) intent.Op {
	spec := &intent.GroupSpec{Namespace: namespace, ServiceAccounts: accounts}
	for _, app := range sorted.Keys(accounts) {
		spec.Placements = append(spec.Placements, intent.Placement{App: app, Clusters: fleettest.ClusterRefs(0)})
	}
	return fleettest.PutOp(t, group, spec)
}

// ServiceOp returns the operation that stores the first group's first service, modified by edit.
func ServiceOp(t *testing.T, edit func(*v1.ServiceSpec)) intent.Op {
	spec := fleettest.ServiceSpec(0)
	spec.Ports[0].TargetPort = spec.Ports[0].Port
	edit(spec)
	return fleettest.PutOp(t, fleettest.ServicePath(0, 0), spec)
}

// StoreWithAccounts returns a store with a service that has no clients. The apps "server" and "client" each
// have their own service account.
func StoreWithAccounts(t *testing.T) *fleettest.MemoryStore {
	m := fleettest.Clusters(t, 2)
	m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0))...)
	accounts := map[string]string{"server": "db", "client": "client"}
	m.MustApply(t, AccountsOp(t, fleettest.GroupPath(0), "shop", accounts), ServiceOp(t, func(*v1.ServiceSpec) {}))
	return m
}

// ScopeOp returns the operation that gives a service of the chain a scope, and per-cluster names if hasNames is true.
func ScopeOp(t testing.TB, service string, scope v1.Scope, hasNames bool) intent.Op {
	spec := fleettest.ChainServiceSpec(service)
	spec.Scope, spec.PerClusterNames = scope, hasNames
	return fleettest.PutOp(t, fleettest.ChainService(service), spec)
}

// Must returns value, and panics if err is not nil.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Edited returns spec after edit has modified it.
func Edited[S any](spec *S, edit func(*S)) *S {
	edit(spec)
	return spec
}

// PutRaw returns the operation that stores an IstioResource for clusters c0 and c1. name is namespace/name, and
// body contains the object's other fields in YAML.
func PutRaw(t *testing.T, id resource.TypeID, name, body string) intent.Op {
	t.Helper()
	spec := fleettest.IstioResourceSpec("", 0, 1)
	spec.Resource = v1.KubernetesObject{APIVersion: resource.Types[id].APIVersion(), Kind: resource.Types[id].Kind}
	if err := yaml.UnmarshalStrict([]byte("{"+body+"}"), &spec.Resource); err != nil {
		t.Fatal(err)
	}
	spec.Resource.Metadata.Namespace, spec.Resource.Metadata.Name, _ = strings.Cut(name, "/")
	return fleettest.PutOp(t, RawPath(spec.Resource.Metadata.Name), spec)
}

// RawPath returns the path of the IstioResource that [PutRaw] stores.
func RawPath(name string) intent.Path {
	return fleettest.IstioResourcePath(0, 0).Parent() + "/istio-resources/" + intent.Path(name)
}
