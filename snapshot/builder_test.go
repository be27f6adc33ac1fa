package snapshot

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// FuzzIstioResource checks that an IstioResource of any kind and content is either rejected with a reason, or
// becomes an object that can be encoded and written as a manifest.
func FuzzIstioResource(f *testing.F) {
	for id, t := range resource.Types {
		f.Add(byte(id), t.APIVersion(), []byte(`{}`))
	}
	f.Add(byte(resource.ServiceEntry), "networking.istio.io/v1", []byte(`{"hosts":["a.b"],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}`))
	f.Add(byte(resource.VirtualService), "networking.istio.io/v1alpha3", []byte(`{"hosts":["a"],"http":[{"route":[{"destination":{"host":"a"},"weight":100}]}]}`))
	f.Add(byte(resource.EnvoyFilter), "networking.istio.io/v1alpha3", []byte(`{"configPatches":[{"applyTo":"CLUSTER","patch":{"operation":"MERGE","value":{"x":1}}}]}`))
	f.Add(byte(resource.AuthorizationPolicy), "security.istio.io/v1", []byte(`{"rules":[{"to":[{"operation":{"paths":["/{*}"]}}]}]}`))
	f.Add(byte(resource.ServiceEntry), "networking.istio.io/v1", []byte(`{"hosts":[""]}`))
	f.Add(byte(resource.ServiceEntry), "networking.istio.io/v1", []byte(`{"hosts":["a"],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}`))
	scoped := fleettest.GroupSpec("shop", 0, 0)
	scoped.SidecarScope = true
	group := fleettest.GroupOps(f, 0, scoped)
	f.Fuzz(func(t *testing.T, id byte, apiVersion string, spec []byte) {
		raw := fleettest.IstioResourceSpec("r", 0)
		raw.Resource.APIVersion, raw.Resource.Kind, raw.Resource.Spec = apiVersion, resource.Types[int(id)%len(resource.Types)].Kind, spec
		o := &intent.Object{Path: fleettest.IstioResourcePath(0, 0), Metadata: intent.Metadata{Name: "r0"}, Spec: raw}
		if !json.Valid(spec) {
			return // the REST layer rejects invalid JSON earlier
		}
		o.Normalize()
		if o.Validate() != nil {
			return
		}
		m := fleettest.Clusters(t, 1)
		m.MustApply(t, group...)
		before := m.State()
		if m.Apply(intent.Op{Method: intent.Put, Path: o.Path, Object: o}) != nil {
			return
		}
		transactions, _ := m.Since(before.Revision())
		_, err := validateWrite(before, m.State(), affected.ChangesOf(transactions))
		var rejection *intent.Error
		switch {
		case err == nil:
			checkManifests(t, m)
		case !errors.As(err, &rejection) || len(rejection.Violations) == 0 || rejection.Violations[0].Message == "":
			t.Fatalf("a refusal without a reason: %v", err)
		case rejection.Path != o.Path:
			t.Fatalf("%s is refused because of the resource: %v", rejection.Path, err)
		}
	})
}

// checkManifests builds the snapshot of the cluster, and writes every object as a
// manifest.
func checkManifests(t *testing.T, m *fleettest.MemoryStore) {
	t.Helper()
	cache := newBuiltCache(m)
	snap := cache.Snapshot(fleettest.ClusterPath(0))
	if snap.Len() != 3 { // the resource, plus the group's Namespace and Sidecar
		t.Fatalf("with the accepted resource there are %d objects, problems %v", snap.Len(), snap.Problems(""))
	}
	for o := range snap.Objects() {
		if _, err := o.Manifest(); err != nil {
			t.Fatal(err)
		}
	}
}
