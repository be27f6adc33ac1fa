package effect

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestNotes checks the notes for a series of writes to a service that runs in one cluster and has a client in
// another.
func TestNotes(t *testing.T) {
	m, path := fleettest.Clusters(t, 2), fleettest.ServicePath(0, 0)
	m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
	service := func(authorization string, openPorts ...int) intent.Op {
		spec := fleettest.ServiceSpec(0)
		spec.OpenPorts, spec.Authorization = openPorts, authorization
		return fleettest.PutOp(t, path, spec)
	}
	named := fleettest.GroupSpec("shop", 0, 1)
	named.ServiceAccounts = map[string]string{fleettest.ServiceSpec(0).App: "server"}
	for i, step := range []struct {
		op   intent.Op
		want []string
	}{
		{service(v1.AuthorizeOpen), []string{"on c0 are closed to callers without a sidecar"}},
		{service(v1.AuthorizeOpen, 9090), []string{"on c0 is open to every caller"}},
		{fleettest.PutOp(t, path+"/clients/c", fleettest.ClientSpec()), []string{"accept any workload in the mesh as"}},
		{service(v1.AuthorizeClients, 9090), []string{"closed to all callers that are not explicitly allowed", "can call all ports of its pods"}},
		{fleettest.PutOp(t, path.Group(), named), []string{"can now call each other"}},
		{service(v1.AuthorizeClients), []string{"is no longer open to every caller"}},
		{fleettest.PutOp(t, path.Group(), fleettest.GroupSpec("shop", 0, 1)), []string{"accept any workload in the mesh as", "can no longer call each other"}},
	} {
		old, next, changes := m.MustChange(t, step.op)
		got := effectsOf(t, old, next, changes).Notes
		if len(got) != len(step.want) {
			t.Fatalf("write %d has the notes %q, want %q", i, got, step.want)
		}
		for j, want := range step.want {
			if !strings.Contains(got[j], want) {
				t.Errorf("write %d has the note %q, want %q", i, got[j], want)
			}
		}
	}
}
