package rules

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// siteServiceOp returns a service whose per-cluster names need their own addresses.
func siteServiceOp(n int) intent.Op {
	op := serviceOp(fmt.Sprint("s", n))
	spec := op.Object.ServiceSpec()
	spec.Labels, spec.Centers = map[string]string{"app": spec.ServiceName}, map[string]string{"tier": "center"}
	spec.PerClusterNames = true
	spec.Ports[0].Protocol = "TCP"
	return op
}

func errorOf(t *testing.T, s *state.State, c Command) string {
	t.Helper()
	_, _, err := write{Command: c}.apply(t, s)
	return fmt.Sprint(err)
}

func expectText(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestBlocksRunOut(t *testing.T) {
	var ops []intent.Op
	for n := range state.MaxBlocks {
		ops = append(ops, siteServiceOp(n))
	}
	const tenantsBlocks = 224
	s := mustApply(t, seededState(t), transaction(ops[:tenantsBlocks]...))
	byTenant := transaction(ops[tenantsBlocks])
	byTenant.Confined = true
	expectText(t, errorOf(t, s, byTenant),
		"the hub has 224 services with perClusterNames and a TCP or TLS port, and only admins may add more: delete one, or ask an admin")

	s = mustApply(t, s, transaction(ops[tenantsBlocks:]...))
	const full = "at most 255 services can have perClusterNames and a TCP or TLS port: delete one, and wait until no rollout is active"
	newcomer := siteServiceOp(state.MaxBlocks)
	expectText(t, errorOf(t, s, transaction(newcomer)), full)

	cluster := intent.ClusterPath("acme", someClusters[0])
	oldHost := s.Host(s.Get(ops[0].Path))
	address := s.InstanceAddress(oldHost, cluster)
	deletion := intent.Op{Method: intent.Delete, Path: ops[0].Path}
	expectText(t, errorOf(t, mustApply(t, s, inWaves(deletion)), transaction(newcomer)), full)

	before := s.Revision()
	s = mustApply(t, mustApply(t, s, transaction(deletion)), transaction(newcomer))
	for _, ip := range []netip.Addr{address.V4, address.V6} {
		host, named, _ := s.InstanceAt(ip)
		expectText(t, fmt.Sprint(host, " ", named), fmt.Sprint(s.Host(s.Get(newcomer.Path)), " ", cluster))
	}
	if past, _ := s.AsOf(before); past.InstanceAddress(oldHost, cluster) != address {
		t.Error("the deleted service lacks its address in the past")
	}
}

// TestEarlierFormatRefusesSites checks that a hub with a node of format 5 names each field that it can't store.
func TestEarlierFormatRefusesSites(t *testing.T) {
	with := func(change func(*v1.ServiceSpec)) intent.Op {
		op := serviceOp("x")
		change(op.Object.ServiceSpec())
		return op
	}
	s := stateWithSites(t)
	for field, op := range map[string]intent.Op{
		"centers":                        siteServiceOp(0),
		"clients.admittedBy":             admittedBy("a"),
		"trafficPolicy.maxConnectionAge": with(func(s *v1.ServiceSpec) { s.TrafficPolicy = &v1.TrafficPolicy{MaxConnectionAge: "1m"} }),
		"expose.tls.requireClientCertificate": with(func(s *v1.ServiceSpec) {
			s.Expose = &v1.Expose{TLS: &v1.Certificates{CredentialName: "c", RequireClientCertificate: true}}
		}),
	} {
		d, err := Decide(s, transaction(op))
		if err != nil {
			t.Fatal(err)
		}
		expectText(t, fmt.Sprint(d.Outcome.CheckFields(state.Format5)), "Service.spec."+field+" can't be stored until all of the hub's nodes "+
			"are upgraded: finish the upgrade, or omit the field; `meshwright admin members` lists the nodes")
	}
}

// TestStoredOverlapBlocksNothing has an external service from before the range of per-cluster names was reserved.
func TestStoredOverlapBlocksNothing(t *testing.T) {
	external := func(endpoints ...string) intent.Op {
		spec := &v1.ExternalServiceSpec{App: "x", Host: "pay.example.com", Port: 80, Protocol: "HTTP", Endpoints: endpoints}
		spec.Normalize()
		return putOp(lengthen("G/web").Child(intent.KindExternalService, "pay"), spec, nil)
	}
	s := mustApply(t, seededState(t), transaction(external("192.0.2.1")))
	s.Get(external().Path).ExternalServiceSpec().Endpoints[0] = "241.0.0.1"

	s = mustApply(t, s, transaction(external("241.0.0.1", "192.0.2.2"), siteServiceOp(0)))
	expectText(t, errorOf(t, s, transaction(external("241.0.0.1", "241.0.0.2"))),
		"the object conflicts with another intent: /spec/endpoints/1 241.0.0.2 is in 241.0.0.0/8, which is reserved for the addresses of per-cluster names")
}
