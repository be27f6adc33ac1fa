package snapshot

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	typev1beta1 "istio.io/api/type/v1beta1"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// newObject returns an object that Istio accepts.
func newObject(t testing.TB, id resource.TypeID, name string, spec proto.Message) *resource.Resource {
	t.Helper()
	r := &resource.Config{Type: resource.Types[id], Namespace: "shop", Name: name, CreatedAt: fleettest.Epoch, Spec: spec}
	if err := check.Validate(r); err != nil {
		t.Fatalf("%s %s: %v", resource.Types[id].Kind, name, err)
	}
	o, err := resource.NewResource(r)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

var httpPort = []*networking.ServicePort{{Number: 80, Name: "http", Protocol: "HTTP"}}

// entryForHosts returns a ServiceEntry for hosts. Each element is either a host or host:port.
func entryForHosts(t testing.TB, name string, hosts ...string) *resource.Resource {
	t.Helper()
	spec := &networking.ServiceEntry{Resolution: networking.ServiceEntry_DNS}
	for _, h := range hosts {
		host, port, given := strings.Cut(h, ":")
		if !slices.Contains(spec.Hosts, host) {
			spec.Hosts = append(spec.Hosts, host)
		}
		if number, _ := strconv.Atoi(port); given {
			spec.Ports = append(spec.Ports, &networking.ServicePort{Number: uint32(number), Name: "http-" + port, Protocol: "HTTP"})
		}
	}
	if spec.Ports == nil {
		spec.Ports = httpPort
	}
	return newObject(t, resource.ServiceEntry, name, spec)
}

// entryVisibleTo returns a ServiceEntry that is exported only to namespace.
func entryVisibleTo(t testing.TB, name, namespace string) *resource.Resource {
	t.Helper()
	return newObject(t, resource.ServiceEntry, name, &networking.ServiceEntry{
		Hosts: []string{"a.x"}, Ports: httpPort, Resolution: networking.ServiceEntry_DNS, ExportTo: []string{namespace},
	})
}

// privateRule returns a DestinationRule that is visible only in its own namespace. It selects the pods of app,
// or all pods if app is "".
func privateRule(t testing.TB, name, app string, ports ...uint32) *resource.Resource {
	t.Helper()
	spec := &networking.DestinationRule{Host: "a.x", ExportTo: []string{"."}, TrafficPolicy: &networking.TrafficPolicy{}}
	if app != "" {
		spec.WorkloadSelector = &typev1beta1.WorkloadSelector{MatchLabels: map[string]string{"app": app}}
	}
	for _, number := range ports {
		spec.TrafficPolicy.PortLevelSettings = append(spec.TrafficPolicy.PortLevelSettings, &networking.TrafficPolicy_PortTrafficPolicy{
			Port: &networking.PortSelector{Number: number},
			Tls:  &networking.ClientTLSSettings{Mode: networking.ClientTLSSettings_SIMPLE},
		})
	}
	return newObject(t, resource.DestinationRule, name, spec)
}

// ruleFor returns a DestinationRule with subsets.
func ruleFor(t testing.TB, name, host string, subsets ...string) *resource.Resource {
	t.Helper()
	spec := &networking.DestinationRule{Host: host}
	for _, s := range subsets {
		spec.Subsets = append(spec.Subsets, &networking.Subset{Name: s, Labels: map[string]string{"version": s}})
	}
	return newObject(t, resource.DestinationRule, name, spec)
}

func gateway(t testing.TB, name string) *resource.Resource {
	t.Helper()
	return newObject(t, resource.Gateway, name, &networking.Gateway{Servers: []*networking.Server{{
		Port: &networking.Port{Number: 80, Name: "http", Protocol: "HTTP"}, Hosts: []string{"*"},
	}}})
}

func allowPolicy(t testing.TB, name, app string) *resource.Resource {
	t.Helper()
	return newObject(t, resource.AuthorizationPolicy, name, &security.AuthorizationPolicy{
		Selector: &typev1beta1.WorkloadSelector{MatchLabels: map[string]string{"app": app}},
	})
}

// sidecarFor returns a Sidecar with hosts.
func sidecarFor(t testing.TB, name string, hosts ...string) *resource.Resource {
	t.Helper()
	return newObject(t, resource.Sidecar, name, &networking.Sidecar{Egress: []*networking.IstioEgressListener{{Hosts: hosts}}})
}

func denyPolicy(t testing.TB, name, app string) *resource.Resource {
	t.Helper()
	return newObject(t, resource.AuthorizationPolicy, name, &security.AuthorizationPolicy{
		Selector: &typev1beta1.WorkloadSelector{MatchLabels: map[string]string{"app": app}},
		Action:   security.AuthorizationPolicy_DENY, Rules: []*security.Rule{{}},
	})
}

// describeSet lists the objects of a set by name, with their hosts, ports and subsets.
// Objects that RetainFrom has copied are called "retained".
func describeSet(t testing.TB, set *ResourceSet) []string {
	t.Helper()
	out := []string{}
	for o := range set.All() {
		name := o.Name
		if strings.HasPrefix(name, generate.RetainedPrefix) {
			name = "retained"
		}
		if o.Namespace != "shop" {
			name = o.Namespace + "/" + name
		}
		switch spec := specOf[proto.Message](o).(type) {
		case *networking.ServiceEntry:
			name += " " + strings.Join(spec.Hosts, ",")
			for _, p := range spec.Ports {
				if p.Name != "http" || spec.ExportTo != nil {
					name += fmt.Sprint(" ", p.Number)
				}
			}
			if spec.ExportTo != nil {
				name += " for " + strings.Join(spec.ExportTo, ",")
			}
		case *networking.DestinationRule:
			name += " " + spec.Host
			for _, s := range spec.Subsets {
				name += " " + s.Name
			}
			for _, p := range spec.GetTrafficPolicy().GetPortLevelSettings() {
				name += fmt.Sprint(" :", p.Port.Number)
			}
		case *networking.Sidecar:
			name += " " + strings.Join(spec.Egress[0].Hosts, ",")
		case *security.AuthorizationPolicy:
			name += " " + spec.Selector.MatchLabels["app"]
		}
		out = append(out, name)
	}
	return out
}

// setOf returns a set of objects of one type.
func setOf(s *resourcePool, id resource.TypeID, objects ...*resource.Resource) *ResourceSet {
	return s.apply(s.emptySet(resource.Types[id]), additions(objects...))
}

// TestRetainFrom checks the result of RetainFrom for each way in which a set can change.
func TestRetainFrom(t *testing.T) {
	for _, test := range []struct {
		name     string
		id       resource.TypeID
		old, new []*resource.Resource
		want     []string // nil if the result must be the new set itself
	}{
		{name: "a host is added", id: resource.ServiceEntry, old: []*resource.Resource{entryForHosts(t, "e", "a.x")}, new: []*resource.Resource{entryForHosts(t, "e", "a.x", "b.x")}},
		{
			name: "an entry is removed", id: resource.ServiceEntry,
			old: []*resource.Resource{entryForHosts(t, "e", "a.x"), entryForHosts(t, "f", "b.x")}, new: []*resource.Resource{entryForHosts(t, "f", "b.x")},
			want: []string{"e a.x", "f b.x"},
		},
		{
			name: "a host is renamed", id: resource.ServiceEntry,
			old: []*resource.Resource{entryForHosts(t, "e", "a.x", "b.x")}, new: []*resource.Resource{entryForHosts(t, "e", "a.x", "c.x")},
			want: []string{"e a.x,c.x", "retained b.x"},
		},
		{
			name: "an entry is renamed", id: resource.ServiceEntry,
			old: []*resource.Resource{entryForHosts(t, "e", "a.x")}, new: []*resource.Resource{entryForHosts(t, "f", "a.x")},
		},
		{
			name: "an entry is renamed and loses a host", id: resource.ServiceEntry,
			old: []*resource.Resource{entryForHosts(t, "e", "a.x", "b.x")}, new: []*resource.Resource{entryForHosts(t, "f", "a.x")},
			want: []string{"f a.x", "retained b.x"},
		},
		{
			name: "an entry loses a port", id: resource.ServiceEntry,
			old: []*resource.Resource{entryForHosts(t, "e", "a.x:80", "a.x:81")}, new: []*resource.Resource{entryForHosts(t, "e", "a.x:81")},
			want: []string{"e a.x 81 80"},
		},
		{
			name: "an entry is renamed and loses a port", id: resource.ServiceEntry,
			old: []*resource.Resource{entryForHosts(t, "e", "a.x:80", "a.x:81")}, new: []*resource.Resource{entryForHosts(t, "f", "a.x:82", "a.x:81")},
			want: []string{"f a.x 82 81 80"},
		},
		{
			name: "an entry is for another namespace", id: resource.ServiceEntry,
			old: []*resource.Resource{entryVisibleTo(t, "e", "shop")}, new: []*resource.Resource{entryVisibleTo(t, "f", "gateways")},
			want: []string{"gateways/retained a.x 80 for shop", "f a.x 80 for gateways"},
		},
		{
			name: "an external host has no endpoints", id: resource.ServiceEntry,
			old: []*resource.Resource{newObject(t, resource.ServiceEntry, "e", &networking.ServiceEntry{
				Hosts: []string{"a.x"}, Ports: httpPort, Resolution: networking.ServiceEntry_STATIC,
			})},
			want: []string{"e a.x"},
		},
		{
			name: "a Kubernetes name has no endpoints", id: resource.ServiceEntry,
			old: []*resource.Resource{newObject(t, resource.ServiceEntry, "e", &networking.ServiceEntry{
				Hosts: []string{"a.x"}, Ports: httpPort, Resolution: networking.ServiceEntry_STATIC, Location: networking.ServiceEntry_MESH_INTERNAL,
			})},
			new: []*resource.Resource{},
		},
		{name: "a subset is added", id: resource.DestinationRule, old: []*resource.Resource{ruleFor(t, "d", "a.x", "v1")}, new: []*resource.Resource{ruleFor(t, "d", "a.x", "v1", "v2")}},
		{
			name: "subsets are renamed", id: resource.DestinationRule,
			old: []*resource.Resource{ruleFor(t, "d", "a.x", "v1", "v2")}, new: []*resource.Resource{ruleFor(t, "d", "a.x", "v2", "v3")},
			want: []string{"d a.x v2 v3 v1"},
		},
		{
			name: "a rule is removed", id: resource.DestinationRule,
			old: []*resource.Resource{ruleFor(t, "d", "a.x")}, new: []*resource.Resource{},
			want: []string{"d a.x"},
		},
		{
			name: "a rule is for another host", id: resource.DestinationRule,
			old: []*resource.Resource{ruleFor(t, "d", "a.x", "v1")}, new: []*resource.Resource{ruleFor(t, "d", "b.x", "v1")},
			want: []string{"d b.x v1", "retained a.x v1"},
		},
		{
			name: "a rule is renamed and loses a subset", id: resource.DestinationRule,
			old: []*resource.Resource{ruleFor(t, "d", "a.x", "v1", "v2")}, new: []*resource.Resource{ruleFor(t, "e", "a.x", "v2")},
			want: []string{"e a.x v2 v1"},
		},
		{
			name: "a public rule replaces a private one", id: resource.DestinationRule,
			old: []*resource.Resource{privateRule(t, "d", "", 80)}, new: []*resource.Resource{ruleFor(t, "e", "a.x", "v1")},
			want: []string{"e a.x v1 :80"},
		},
		{
			name: "a private rule replaces a public one", id: resource.DestinationRule,
			old: []*resource.Resource{ruleFor(t, "e", "a.x", "v1")}, new: []*resource.Resource{privateRule(t, "d", "", 80)},
			want: []string{"d a.x v1 :80", "e a.x v1"},
		},
		{
			name: "a rule loses the settings of a port", id: resource.DestinationRule,
			old: []*resource.Resource{privateRule(t, "d", "", 80, 81)}, new: []*resource.Resource{privateRule(t, "d", "", 82)},
			want: []string{"d a.x :82 :80 :81"},
		},
		{
			name: "a rule for selected pods is removed", id: resource.DestinationRule,
			old: []*resource.Resource{privateRule(t, "d", "", 80), privateRule(t, "e", "web", 80)}, new: []*resource.Resource{privateRule(t, "d", "", 80, 81)},
		},
		{
			name: "a gateway is renamed", id: resource.Gateway,
			old: []*resource.Resource{gateway(t, "g")}, new: []*resource.Resource{gateway(t, "h")},
			want: []string{"g", "h"},
		},
		{
			name: "the last policy of a workload is removed", id: resource.AuthorizationPolicy,
			old: []*resource.Resource{allowPolicy(t, "p", "a"), allowPolicy(t, "q", "b")}, new: []*resource.Resource{allowPolicy(t, "q", "b")},
			want: []string{"p a", "q b"},
		},
		{
			name: "one of two policies of a workload is removed", id: resource.AuthorizationPolicy,
			old: []*resource.Resource{allowPolicy(t, "p", "a"), allowPolicy(t, "q", "a")}, new: []*resource.Resource{allowPolicy(t, "q", "a")},
		},
		{
			name: "a policy is for other workloads", id: resource.AuthorizationPolicy,
			old: []*resource.Resource{allowPolicy(t, "p", "a")}, new: []*resource.Resource{allowPolicy(t, "p", "b")},
			want: []string{"retained a", "p b"},
		},
		{
			name: "an ALLOW policy is removed, a DENY policy stays", id: resource.AuthorizationPolicy,
			old: []*resource.Resource{allowPolicy(t, "p", "a"), denyPolicy(t, "q", "a")}, new: []*resource.Resource{denyPolicy(t, "q", "a")},
			want: []string{"p a", "q a"},
		},
		{
			name: "one of two DENY policies is removed", id: resource.AuthorizationPolicy,
			old: []*resource.Resource{denyPolicy(t, "p", "a"), denyPolicy(t, "q", "a")}, new: []*resource.Resource{denyPolicy(t, "q", "a")},
			want: []string{"p a", "q a"},
		},
		{name: "a Sidecar gets a host", id: resource.Sidecar, old: []*resource.Resource{sidecarFor(t, "s", "./a.x")}, new: []*resource.Resource{sidecarFor(t, "s", "./a.x", "./b.x")}},
		{
			name: "a Sidecar loses a host", id: resource.Sidecar,
			old: []*resource.Resource{sidecarFor(t, "s", "./a.x", "./b.x")}, new: []*resource.Resource{sidecarFor(t, "s", "./b.x", "./c.x")},
			want: []string{"s ./a.x,./b.x,./c.x"},
		},
		{
			name: "a Sidecar is renamed and loses a host", id: resource.Sidecar,
			old: []*resource.Resource{sidecarFor(t, "s", "./a.x", "./b.x")}, new: []*resource.Resource{sidecarFor(t, "r", "./b.x")},
			want: []string{"r ./a.x,./b.x"},
		},
		{name: "a Sidecar is added", id: resource.Sidecar, new: []*resource.Resource{sidecarFor(t, "s", "./a.x")}, want: []string{}},
		{name: "a Sidecar is removed", id: resource.Sidecar, old: []*resource.Resource{sidecarFor(t, "s", "./a.x")}},
		{name: "no object refers to the type", id: resource.WorkloadGroup, old: nil, new: nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := newResourcePool()
			old, next := setOf(s, test.id, test.old...), setOf(s, test.id, test.new...)
			retained := next.RetainFrom(old)
			if test.want == nil {
				if retained != next {
					t.Fatalf("the result has %v, want the new set itself", describeSet(t, retained))
				}
				return
			}
			if diff := cmp.Diff(test.want, describeSet(t, retained)); diff != "" {
				t.Errorf("result (-want +got):\n%s", diff)
			}
			if again := next.RetainFrom(retained); again != retained {
				t.Errorf("RetainFrom of its own result has %v", describeSet(t, again))
			}
			if again := next.RetainFrom(old); again != retained {
				t.Error("the second call has another result")
			}
			if back := old.RetainFrom(retained); describeSet(t, back) == nil || old.RetainFrom(back) != back {
				t.Error("the result for the way back is not stable")
			}
		})
	}
}

// TestRetainFromItself checks that RetainFrom returns the new set if the old set is nil or identical, or if no
// object can reference the set's type.
func TestRetainFromItself(t *testing.T) {
	s := newResourcePool()
	next := setOf(s, resource.ServiceEntry, entryForHosts(t, "e", "a.x"))
	group := newObject(t, resource.WorkloadGroup, "w", &networking.WorkloadGroup{Template: &networking.WorkloadEntry{}})
	groups, none := setOf(s, resource.WorkloadGroup, group), s.emptySet(resource.Types[resource.WorkloadGroup])
	if next.RetainFrom(nil) != next || next.RetainFrom(next) != next || none.RetainFrom(groups) != none {
		t.Error("objects are kept that nobody needs")
	}
}

// TestRetainAfterDeletion checks that RetainFrom returns the old set if objects were only removed. The client
// already has that set, so nothing is sent.
func TestRetainAfterDeletion(t *testing.T) {
	s := newResourcePool()
	gone := entryForHosts(t, "e", "a.x")
	old := setOf(s, resource.ServiceEntry, gone, entryForHosts(t, "f", "b.x"))
	next := s.apply(old, []resource.Change{{Old: gone}})
	if next.RetainFrom(old) != old {
		t.Errorf("the result has %v", describeSet(t, next.RetainFrom(old)))
	}
}

// TestRetainedSetsAreBounded checks that a set caches only a limited number of RetainFrom results.
func TestRetainedSetsAreBounded(t *testing.T) {
	s := newResourcePool()
	next := s.emptySet(resource.Types[resource.ServiceEntry])
	for i := range 100 {
		next.RetainFrom(setOf(s, resource.ServiceEntry, entryForHosts(t, "e", fmt.Sprintf("h%d.x", i))))
	}
	if n := len(next.retained); n > maxCachedResults {
		t.Errorf("%d results are remembered", n)
	}
}

// BenchmarkRetainFrom measures RetainFrom after one change to a large set, including computing the delta from
// its result.
func BenchmarkRetainFrom(b *testing.B) {
	s := newResourcePool()
	objects := make([]*resource.Resource, 10_000)
	for i := range objects {
		objects[i] = entryForHosts(b, fmt.Sprint("e", i), fmt.Sprintf("h%d.x", i))
	}
	set := setOf(s, resource.ServiceEntry, objects...)
	i := 0
	for b.Loop() {
		i++
		at := i % len(objects)
		o := entryForHosts(b, objects[at].Name, fmt.Sprintf("v%d.x", i))
		next := s.apply(set, []resource.Change{{Old: objects[at], New: o}})
		retained := next.RetainFrom(set)
		if retained.Len() != len(objects)+1 || next.EncodeDelta(retained, "u") == nil {
			b.Fatal("nothing is kept")
		}
		set, objects[at] = next, o
	}
}

// routeTargets returns the possible destinations of VirtualServices in a set: ports of hosts in
// ServiceEntries, and hosts and subsets in DestinationRules.
func routeTargets(set *ResourceSet) map[string]bool {
	out := map[string]bool{}
	for o := range set.All() {
		switch spec := specOf[proto.Message](o).(type) {
		case *networking.ServiceEntry:
			for _, h := range spec.Hosts {
				for _, p := range spec.Ports {
					out[fmt.Sprint(o.Namespace, "/", h, ":", p.Number)] = true
				}
			}
		case *networking.DestinationRule:
			out[o.Namespace+"/"+spec.Host] = true
			for _, s := range spec.Subsets {
				out[o.Namespace+"/"+spec.Host+"/"+s.Name] = true
			}
		}
	}
	return out
}

// TestRetainFromRandomSets applies random changes to a set, and checks the results of
// RetainFrom for earlier sets and earlier results.
func TestRetainFromRandomSets(t *testing.T) {
	draws := map[resource.TypeID]func(*rapid.T) *resource.Resource{
		resource.ServiceEntry: func(rt *rapid.T) *resource.Resource {
			names := rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"a.x", "b.x", "c.x", "d.x"}), 1, 3, rapid.ID[string]).Draw(rt, "hosts")
			for i, port := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"80", "81", "82"}), 1, 3, rapid.ID[string]).Draw(rt, "ports") {
				at := i % len(names)
				names = append(names, names[at][:len("a.x")]+":"+port)
			}
			return entryForHosts(t, rapid.SampledFrom([]string{"e", "f", "g"}).Draw(rt, "name"), names...)
		},
		resource.DestinationRule: func(rt *rapid.T) *resource.Resource {
			subsets := rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"v1", "v2", "v3"}), 0, 3, rapid.ID[string]).Draw(rt, "subsets")
			return ruleFor(t, rapid.SampledFrom([]string{"e", "f", "g"}).Draw(rt, "name"), rapid.SampledFrom([]string{"a.x", "b.x", "c.x"}).Draw(rt, "host"), subsets...)
		},
	}
	for id, drawObject := range draws {
		t.Run(resource.Types[id].Kind, func(t *testing.T) {
			rapid.Check(t, func(rt *rapid.T) {
				s := newResourcePool()
				next := s.emptySet(resource.Types[id])
				from := []*ResourceSet{next}
				for range rapid.IntRange(1, 8).Draw(rt, "steps") {
					changes := map[string]resource.Change{}
					for range rapid.IntRange(1, 3).Draw(rt, "changes") {
						o := drawObject(rt)
						old := next.Get(o.FullName())
						if rapid.Bool().Draw(rt, "remove") {
							if old == nil {
								continue
							}
							changes[o.FullName()] = resource.Change{Old: old}
							continue
						}
						changes[o.FullName()] = resource.Change{Old: old, New: o}
					}
					next = s.apply(next, slices.Collect(maps.Values(changes)))
					old := rapid.SampledFrom(from).Draw(rt, "from")
					retained := next.RetainFrom(old)
					checkRetained(rt, old, next, retained)
					from = append(from, next, retained)
				}
			})
		})
	}
}

// checkRetained checks that retained, a result of RetainFrom, provides the route targets of both old and next,
// is accepted by Istio, and is stable. It also checks the deltas to and from retained.
func checkRetained(rt *rapid.T, old, next, retained *ResourceSet) {
	want := routeTargets(old)
	maps.Copy(want, routeTargets(next))
	got := routeTargets(retained)
	for what := range want {
		if !got[what] {
			rt.Fatalf("the result lacks %s", what)
		}
	}
	for what := range got { // an added port applies to all hosts in the entry
		host, _, port := strings.Cut(what, ":")
		if !want[what] && (!port || !slices.ContainsFunc(slices.Collect(maps.Keys(want)), func(w string) bool { return strings.HasPrefix(w, host+":") })) {
			rt.Fatalf("the result has %s", what)
		}
	}
	if next.RetainFrom(retained) != retained || next.RetainFrom(old) != retained {
		rt.Fatal("the result is not stable")
	}
	for o := range next.All() {
		checkRetainedObject(rt, o, retained.Get(o.FullName()))
	}
	for o := range retained.All() {
		r := &resource.Config{Type: o.Type, Namespace: o.Namespace, Name: o.Name, Labels: o.Labels, Annotations: o.Annotations, Spec: specOf[proto.Message](o)}
		if err := check.Validate(r); err != nil {
			rt.Fatalf("%s: %v", o.FullName(), err)
		}
		if next.Get(o.FullName()) == nil && old.Get(o.FullName()) == nil && !strings.HasPrefix(o.Name, generate.RetainedPrefix) {
			rt.Fatalf("%s is in neither set", o.FullName())
		}
	}
	for _, pair := range [][2]*ResourceSet{{old, retained}, {retained, next}, {old, next}} {
		got := objectVersions(pair[0])
		changed, removed := pair[1].changesSince(pair[0])
		for _, name := range removed {
			delete(got, name)
		}
		for _, o := range changed {
			got[o.FullName()] = o.Version
		}
		if diff := cmp.Diff(objectVersions(pair[1]), got); diff != "" && pair[0] != pair[1] {
			rt.Fatalf("after a delta (-want +got):\n%s", diff)
		}
	}
}

// checkRetainedObject checks that retained equals the new object o, apart from added subsets and ports.
func checkRetainedObject(rt *rapid.T, o, retained *resource.Resource) {
	if retained == nil {
		rt.Fatalf("the result lacks %s", o.FullName())
	}
	if sameObject(o, retained) {
		return
	}
	if want, ok := specOf[proto.Message](o).(*networking.ServiceEntry); ok {
		got := specOf[*networking.ServiceEntry](retained)
		got.Ports = got.Ports[:min(len(got.Ports), len(want.Ports))]
		if !proto.Equal(want, got) {
			rt.Fatalf("%s: %v, want %v", o.FullName(), got, want)
		}
		return
	}
	want := specOf[*networking.DestinationRule](o)
	got := specOf[*networking.DestinationRule](retained)
	if len(got.Subsets) <= len(want.Subsets) {
		rt.Fatalf("%s is changed without more subsets", o.FullName())
	}
	got.Subsets = got.Subsets[:len(want.Subsets)]
	if !proto.Equal(want, got) {
		rt.Fatalf("%s: %v, want %v", o.FullName(), got, want)
	}
}
