package snapshot

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/timestamppb"
	mcp "istio.io/api/mcp/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// newEntry returns a ServiceEntry for one host.
func newEntry(t testing.TB, name, host string) *resource.Resource {
	t.Helper()
	o, err := resource.NewResource(&resource.Config{
		Type: resource.Types[resource.ServiceEntry], Namespace: "shop", Name: name, CreatedAt: fleettest.Epoch,
		Labels: map[string]string{"app.kubernetes.io/managed-by": "meshwright"},
		Spec:   &networking.ServiceEntry{Hosts: []string{host}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// additions returns the changes that add objects.
func additions(objects ...*resource.Resource) []resource.Change {
	var out []resource.Change
	for _, o := range objects {
		out = append(out, resource.Change{New: o})
	}
	return out
}

// objectVersions returns the versions of a set's objects, by namespace/name.
func objectVersions(set *ResourceSet) map[string]string {
	out := map[string]string{}
	for o := range set.All() {
		out[o.FullName()] = o.Version
	}
	return out
}

// TestStateOfTheWorld decodes the response with the protobuf library. It must be a
// DiscoveryResponse with resources that istiod can decode.
func TestStateOfTheWorld(t *testing.T) {
	s := newResourcePool()
	a, b := newEntry(t, "a", "a.mesh.internal"), newEntry(t, "b", "b.mesh.internal")
	set := setOf(s, resource.ServiceEntry, b, a)
	const url = "networking.istio.io/v1alpha3/ServiceEntry"

	var got discovery.DiscoveryResponse
	if err := proto.Unmarshal(set.EncodeStateOfTheWorld(url), &got); err != nil {
		t.Fatal(err)
	}
	want := &discovery.DiscoveryResponse{
		VersionInfo: set.Version(), Nonce: set.Version(), TypeUrl: url,
		Resources: []*anypb.Any{encodedEntry(t, a, "a.mesh.internal"), encodedEntry(t, b, "b.mesh.internal")},
	}
	if diff := cmp.Diff(want, &got, protocmp.Transform()); diff != "" {
		t.Errorf("response (-want +got):\n%s", diff)
	}
}

// encodedEntry returns a ServiceEntry as the protobuf library encodes it for istiod.
func encodedEntry(t *testing.T, o *resource.Resource, host string) *anypb.Any {
	t.Helper()
	body, err := anypb.New(&networking.ServiceEntry{Hosts: []string{host}})
	if err != nil {
		t.Fatal(err)
	}
	resource, err := anypb.New(&mcp.Resource{
		Metadata: &mcp.Metadata{
			Name: o.FullName(), CreateTime: timestamppb.New(fleettest.Epoch), Version: o.Version,
			Labels: map[string]string{"app.kubernetes.io/managed-by": "meshwright"},
		},
		Body: body,
	})
	if err != nil {
		t.Fatal(err)
	}
	return resource
}

// TestDelta decodes delta responses with the protobuf library. The deltas start from the previous set, from an
// older set, from nothing, and from the versions that a client reports.
func TestDelta(t *testing.T) {
	s := newResourcePool()
	a, b, c := newEntry(t, "a", "a.mesh.internal"), newEntry(t, "b", "b.mesh.internal"), newEntry(t, "c", "c.mesh.internal")
	b2 := newEntry(t, "b", "b2.mesh.internal")
	first := setOf(s, resource.ServiceEntry, a, b)
	second := s.apply(first, []resource.Change{{New: c}})
	third := s.apply(second, []resource.Change{{Old: b, New: b2}, {Old: a}})
	const url = "networking.istio.io/v1/ServiceEntry"

	versionOf := func(o *resource.Resource) string { return o.Version }
	resource := func(o *resource.Resource, host string) *discovery.Resource {
		return &discovery.Resource{Name: o.FullName(), Version: o.Version, Resource: encodedEntry(t, o, host)}
	}
	response := func(removed []string, resources ...*discovery.Resource) *discovery.DeltaDiscoveryResponse {
		return &discovery.DeltaDiscoveryResponse{
			SystemVersionInfo: third.Version(), Nonce: third.Version(), TypeUrl: url,
			Resources: resources, RemovedResources: removed,
		}
	}
	for _, test := range []struct {
		name string
		got  []byte
		want *discovery.DeltaDiscoveryResponse
	}{
		{"from the set before", third.EncodeDelta(second, url), response([]string{"shop/a"}, resource(b2, "b2.mesh.internal"))},
		{"from an older set", third.EncodeDelta(first, url), response([]string{"shop/a"}, resource(b2, "b2.mesh.internal"), resource(c, "c.mesh.internal"))},
		{"from nothing", third.EncodeDelta(nil, url), response(nil, resource(b2, "b2.mesh.internal"), resource(c, "c.mesh.internal"))},
		{
			"from the client's versions",
			third.EncodeDeltaFrom(map[string]string{"shop/a": a.Version, "shop/b": b.Version, "shop/c": c.Version}, url, versionOf),
			response([]string{"shop/a"}, resource(b2, "b2.mesh.internal")),
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got discovery.DeltaDiscoveryResponse
			if err := proto.Unmarshal(test.got, &got); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, &got, protocmp.Transform()); diff != "" {
				t.Errorf("response (-want +got):\n%s", diff)
			}
		})
	}
	if got := third.EncodeDelta(third, url); got != nil {
		t.Errorf("delta from a set to itself = %q, want none", got)
	}
}

// TestEqualSetsAreShared checks that sets with equal content are the same pointer, however
// they were made, and that a message is encoded once.
func TestEqualSetsAreShared(t *testing.T) {
	s := newResourcePool()
	a, b := newEntry(t, "a", "a.mesh.internal"), newEntry(t, "b", "b.mesh.internal")
	empty := s.emptySet(resource.Types[resource.ServiceEntry])
	one := s.apply(s.apply(empty, additions(a)), additions(b))
	two := s.apply(s.apply(s.apply(empty, additions(b, a)), []resource.Change{{Old: a}}), additions(a))
	if one != two {
		t.Fatalf("the same content gave two sets: %s and %s", one.Version(), two.Version())
	}
	const url = "networking.istio.io/v1/ServiceEntry"
	first, second := one.EncodeStateOfTheWorld(url), two.EncodeStateOfTheWorld(url)
	if &first[0] != &second[0] {
		t.Error("the same message was encoded twice")
	}
	if back := s.apply(one, []resource.Change{{Old: a}, {Old: b}}); back != empty {
		t.Error("a set without objects is not the empty set")
	}
	if other := s.emptySet(resource.Types[resource.Gateway]); other.Version() == empty.Version() {
		t.Error("empty sets of two types have the same version")
	}
}

// TestUnusedSetsAreForgotten checks that the pool does not accumulate sets that no snapshot references.
func TestUnusedSetsAreForgotten(t *testing.T) {
	s := newResourcePool()
	for i := range 5000 {
		setOf(s, resource.ServiceEntry, newEntry(t, fmt.Sprint("e", i), "a.mesh.internal"))
		if i%250 == 0 {
			runtime.GC()
		}
	}
	if left := len(s.sets.known); left > 1024 {
		t.Errorf("%d sets are still known", left)
	}
}

// TestDeltasLeadToSet checks, for random changes, that a client that applies a delta ends up with the newest
// set, whichever older set it started from.
func TestDeltasLeadToSet(t *testing.T) {
	pool := map[string]*resource.Resource{}
	for i := range 8 {
		for j := range 3 {
			name, host := fmt.Sprint("e", i), fmt.Sprint("h", j, ".mesh.internal")
			pool[name+host] = newEntry(t, name, host)
		}
	}
	keys := slices.Sorted(maps.Keys(pool))
	rapid.Check(t, func(t *rapid.T) {
		s := newResourcePool()
		history := []*ResourceSet{s.emptySet(resource.Types[resource.ServiceEntry])}
		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			last := history[len(history)-1]
			changes := map[string]resource.Change{}
			for _, key := range rapid.SliceOfN(rapid.SampledFrom(keys), 0, 4).Draw(t, "keys") {
				o := pool[key]
				old := last.Get(o.FullName())
				if old == o || rapid.Bool().Draw(t, "remove") {
					o = nil
				}
				if old != nil || o != nil {
					changes[key[:2]] = resource.Change{Old: old, New: o}
				}
			}
			history = append(history, s.apply(last, slices.Collect(maps.Values(changes))))
		}
		from := rapid.SampledFrom(history).Draw(t, "from")
		to := history[len(history)-1]
		have := objectVersions(from)
		var response discovery.DeltaDiscoveryResponse
		if err := proto.Unmarshal(to.EncodeDelta(from, "networking.istio.io/v1/ServiceEntry"), &response); err != nil {
			t.Fatal(err)
		}
		for _, name := range response.RemovedResources {
			delete(have, name)
		}
		for _, r := range response.Resources {
			have[r.Name] = r.Version
		}
		if diff := cmp.Diff(objectVersions(to), have); diff != "" {
			t.Fatalf("after the delta (-want +got):\n%s", diff)
		}
	})
}

// TestVersionDependsOnContent checks which changes give an object a new version. This matters because istiod
// ignores changed content if the version is the same, and rewrites an object whenever its version changes.
func TestVersionDependsOnContent(t *testing.T) {
	base := func() *resource.Config {
		return &resource.Config{
			Type: resource.Types[resource.ServiceEntry], Namespace: "shop", Name: "a", CreatedAt: fleettest.Epoch,
			Labels: map[string]string{"k": "v"}, Annotations: map[string]string{"x": "y"},
			Spec: &networking.ServiceEntry{Hosts: []string{"a.mesh.internal"}},
		}
	}
	version := func(change func(*resource.Config)) string {
		r := base()
		change(r)
		o, err := resource.NewResource(r)
		if err != nil {
			t.Fatal(err)
		}
		return o.Version
	}
	same := version(func(*resource.Config) {})
	for name, change := range map[string]func(*resource.Config){
		"spec":                      func(r *resource.Config) { r.Spec = &networking.ServiceEntry{Hosts: []string{"b.mesh.internal"}} },
		"label":                     func(r *resource.Config) { r.Labels["k"] = "w" },
		"annotation":                func(r *resource.Config) { r.Annotations["x"] = "z" },
		"label moved to annotation": func(r *resource.Config) { r.Labels, r.Annotations = nil, map[string]string{"k": "v", "x": "y"} },
		"label joined with another": func(r *resource.Config) { r.Labels = map[string]string{"k": "v1:x"} },
	} {
		if version(change) == same {
			t.Errorf("%s: another content has the same version", name)
		}
	}
	if version(func(r *resource.Config) { r.CreatedAt = fleettest.Epoch.Add(time.Hour) }) != same {
		t.Error("the time of creation changes the version")
	}
}

// TestObjectIsReplaced checks that one change can remove an object while another one adds
// an object of the same name, in either order.
func TestObjectIsReplaced(t *testing.T) {
	s := newResourcePool()
	one, other := newEntry(t, "a", "one.mesh.internal"), newEntry(t, "a", "other.mesh.internal")
	before := setOf(s, resource.ServiceEntry, one)
	for _, replacements := range [][]resource.Change{
		{{Old: one}, {New: other}},
		{{New: other}, {Old: one}},
	} {
		s := newResourcePool() // use a new pool, so that the other order's result is not cached
		after := s.apply(before, replacements)
		if after.Get("shop/a") != other || after.Len() != 1 {
			t.Errorf("%d objects, shop/a is %v", after.Len(), after.Get("shop/a"))
		}
		changed, removed := after.changesSince(before)
		if len(removed) > 0 || !slices.Equal(changed, []*resource.Resource{other}) {
			t.Errorf("the step changes %d objects and removes %v", len(changed), removed)
		}
	}
}

// TestUnusedMessagesAreForgotten checks that a set does not cache messages that no stream is sending anymore.
// The cache could otherwise grow without bound, because clients choose the type URLs and a set may live
// forever.
func TestUnusedMessagesAreForgotten(t *testing.T) {
	set := newResourcePool().emptySet(resource.Types[resource.ServiceEntry])
	for i := range 1000 {
		set.EncodeStateOfTheWorld(fmt.Sprintf("networking.istio.io/v%d/ServiceEntry", i))
		if i%100 == 99 {
			runtime.GC()
		}
	}
	if got := len(set.encoded); got > 200 {
		t.Errorf("%d messages are remembered", got)
	}
}

func (p *resourcePool) emptySet(t *resource.Type) *ResourceSet { return p.empty.types[t.ID] }
