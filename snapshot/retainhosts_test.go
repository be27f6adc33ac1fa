package snapshot

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestAddPort checks the target ports for a port that a ServiceEntry temporarily retains. An endpoint from the
// older entry keeps its target port. A new endpoint uses the target port that all of its other ports map to.
func TestAddPort(t *testing.T) {
	port := func(number uint32, name string, target uint32) *networking.ServicePort {
		return &networking.ServicePort{Number: number, Name: name, Protocol: "HTTP", TargetPort: target}
	}
	endpoint := func(address string, ports map[string]uint32) *networking.WorkloadEntry {
		return &networking.WorkloadEntry{Address: address, Ports: ports}
	}
	for _, test := range []struct {
		name           string
		from, to, want *networking.ServiceEntry
	}{
		{
			"through gateways",
			&networking.ServiceEntry{
				Ports:     []*networking.ServicePort{port(80, "http", 0)},
				Endpoints: []*networking.WorkloadEntry{endpoint("192.0.2.1", map[string]uint32{"http": 15443})},
			},
			&networking.ServiceEntry{
				Ports: []*networking.ServicePort{port(81, "http", 0)},
				Endpoints: []*networking.WorkloadEntry{
					endpoint("192.0.2.1", map[string]uint32{"http": 15444}), endpoint("192.0.2.2", map[string]uint32{"http": 15443}),
				},
			},
			&networking.ServiceEntry{
				Ports: []*networking.ServicePort{port(81, "http", 0), port(80, "retained-80", 0)},
				Endpoints: []*networking.WorkloadEntry{
					endpoint("192.0.2.1", map[string]uint32{"http": 15444, "retained-80": 15443}),
					endpoint("192.0.2.2", map[string]uint32{"http": 15443, "retained-80": 15443}),
				},
			},
		},
		{
			"to pods",
			&networking.ServiceEntry{WorkloadSelector: &networking.WorkloadSelector{}, Ports: []*networking.ServicePort{port(80, "a", 8080)}},
			&networking.ServiceEntry{WorkloadSelector: &networking.WorkloadSelector{}, Ports: []*networking.ServicePort{port(81, "b", 8081)}},
			&networking.ServiceEntry{WorkloadSelector: &networking.WorkloadSelector{}, Ports: []*networking.ServicePort{port(81, "b", 8081), port(80, "a", 8080)}},
		},
		{
			"no more to pods",
			&networking.ServiceEntry{WorkloadSelector: &networking.WorkloadSelector{}, Ports: []*networking.ServicePort{port(80, "a", 8080)}},
			&networking.ServiceEntry{Ports: []*networking.ServicePort{port(81, "b", 0)}, Endpoints: []*networking.WorkloadEntry{endpoint("svc", nil)}},
			&networking.ServiceEntry{
				Ports:     []*networking.ServicePort{port(81, "b", 0), port(80, "a", 0)},
				Endpoints: []*networking.WorkloadEntry{endpoint("svc", nil)},
			},
		},
	} {
		addPort(test.to, test.from, test.from.Ports[0])
		if diff := cmp.Diff(test.want, test.to, protocmp.Transform()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
	}
}

func TestRetainResolution(t *testing.T) {
	const static, dns = networking.ServiceEntry_STATIC, networking.ServiceEntry_DNS
	const gateway, other, service = "192.0.2.1", "192.0.2.2", "cart.shop.svc.cluster.local"
	entry := func(resolution networking.ServiceEntry_Resolution, address string) *networking.ServiceEntry {
		return &networking.ServiceEntry{Resolution: resolution, Endpoints: []*networking.WorkloadEntry{{Address: address}}}
	}
	const hostName = "gateway.example"
	with := func(change func(*networking.ServiceEntry)) *networking.ServiceEntry {
		e := entry(dns, hostName)
		change(e)
		return e
	}
	newLabel := func(e *networking.ServiceEntry) { e.Endpoints[0].Labels = map[string]string{"cluster": "b"} }
	newPort := func(e *networking.ServiceEntry) { e.Ports = httpPort }
	newIdentity := func(e *networking.ServiceEntry) { e.SubjectAltNames = []string{"spiffe://b/ns/shop/sa/cart"} }
	for name, test := range map[string]struct{ from, to, want *networking.ServiceEntry }{
		"the gateway gets a name":               {entry(static, gateway), entry(dns, hostName), entry(dns, gateway)},
		"the address is already retained":       {entry(dns, gateway), entry(dns, hostName), entry(dns, gateway)},
		"another name":                          {entry(dns, "old.example"), entry(dns, hostName), entry(dns, hostName)},
		"a name and a new label":                {entry(static, gateway), with(newLabel), with(newLabel)},
		"a name and a new port":                 {entry(static, gateway), with(newPort), with(newPort)},
		"a name and a new identity":             {entry(static, gateway), with(newIdentity), with(newIdentity)},
		"a name for an entry without endpoints": {&networking.ServiceEntry{Resolution: static}, entry(dns, hostName), entry(dns, hostName)},
		"the service moves here":                {entry(static, gateway), entry(dns, service), entry(dns, gateway)},
		"failover begins":                       {entry(static, gateway), entry(dns, other), entry(dns, other)},
		"failover ends":                         {entry(dns, gateway), entry(static, other), entry(dns, other)},
		"another gateway":                       {entry(static, gateway), entry(static, other), entry(static, other)},
	} {
		(&newerEntry{spec: test.to}).retainResolution(test.from)
		if diff := cmp.Diff(test.want, test.to, protocmp.Transform()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// TestSwitchesToDNS checks which changes count as a switch to DNS, and that the entries are decoded only for
// the first client that asks.
func TestSwitchesToDNS(t *testing.T) {
	pool := newResourcePool()
	setWith := func(name string, resolution networking.ServiceEntry_Resolution, address string) *ResourceSet {
		return setOf(pool, resource.ServiceEntry, newObject(t, resource.ServiceEntry, name, &networking.ServiceEntry{
			Hosts: []string{"a.x"}, Ports: httpPort, Resolution: resolution, Endpoints: []*networking.WorkloadEntry{{Address: address}},
		}))
	}
	const static, dns = networking.ServiceEntry_STATIC, networking.ServiceEntry_DNS
	withAddress, withName := setWith("e", static, "192.0.2.1"), setWith("e", dns, "gateway.example")
	for name, test := range map[string]struct {
		old, next *ResourceSet
		want      bool
	}{
		"from STATIC to DNS": {withAddress, withName, true},
		"from DNS to STATIC": {withName, withAddress, false},
		"another address":    {setWith("e", static, "192.0.2.2"), withAddress, false},
		"another name":       {setWith("e", dns, "old.example"), withName, false},
		"another entry":      {setWith("other", static, "192.0.2.1"), withName, false},
		"no older set":       {nil, withName, false},
	} {
		check := func() {
			if got := test.next.SwitchesToDNS(test.old); got != test.want {
				t.Errorf("%s: got %t, want %t", name, got, test.want)
			}
		}
		check()
		if allocations := testing.AllocsPerRun(10, check); allocations > 0 {
			t.Errorf("%s: %v allocations for each further client, want none", name, allocations)
		}
	}
}

// BenchmarkSwitchesToDNS measures the cost for each client after 100 of 10,000 ServiceEntries have changed.
func BenchmarkSwitchesToDNS(b *testing.B) {
	pool := newResourcePool()
	objects := make([]*resource.Resource, 10_000)
	for i := range objects {
		objects[i] = entryForHosts(b, fmt.Sprint("e", i), fmt.Sprintf("h%d.x", i))
	}
	var changes []resource.Change
	for i, o := range objects[:100] {
		changes = append(changes, resource.Change{Old: o, New: entryForHosts(b, o.Name, fmt.Sprintf("v%d.x", i))})
	}
	old := setOf(pool, resource.ServiceEntry, objects...)
	next := pool.apply(old, changes)
	for b.Loop() {
		next.SwitchesToDNS(old)
	}
}
