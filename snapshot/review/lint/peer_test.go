package lint

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// expectWarnings applies ops and checks that the write's warnings equal want.
func expectWarnings(t *testing.T, m *fleettest.MemoryStore, ops []intent.Op, want ...string) {
	t.Helper()
	w, err := collectWarnings(t.Context(), diff.New(m.MustChange(t, ops...)), nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for problem := range w.clusters {
		got = append(got, problem.Message)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the warnings are %q, want %q", got, want)
	}
}

func TestPeerWarningAppearsOnce(t *testing.T) {
	m, path := fleettest.Clusters(t, 1), fleettest.ServicePath(0, 0)
	group := fleettest.GroupSpec("shop", 0, 0)
	group.ServiceAccounts = map[string]string{"server": "default"}
	m.MustApply(t, fleettest.GroupOps(t, 0, group)...)
	service := func(authorization, peers string, port int) []intent.Op {
		spec := fleettest.ServiceSpec(0)
		spec.Authorization, spec.CallsBetweenReplicas, spec.Ports[0].Port = authorization, peers, port
		return []intent.Op{fleettest.PutOp(t, path, spec), fleettest.PutOp(t, path+"/clients/c", fleettest.ClientSpec())}
	}

	expectWarnings(t, m, service(v1.AuthorizeAudit, "", 80))
	expectWarnings(t, m, service(v1.AuthorizeClients, "", 80), "the service's pods can't call each other, because other apps may also use the service account default. "+
		"If they need to, use a dedicated service account for the app, or set callsBetweenReplicas: allow to admit every pod with this account. Otherwise set callsBetweenReplicas: deny")
	expectWarnings(t, m, service(v1.AuthorizeClients, "", 81))
	expectWarnings(t, m, service(v1.AuthorizeClients, v1.ReplicasAllow, 81))
	expectWarnings(t, m, service(v1.AuthorizeClients, v1.ReplicasDeny, 81))
}

// TestHeadlessServiceForPeers checks the usual pair of Services that a Helm chart creates for a StatefulSet.
func TestHeadlessServiceForPeers(t *testing.T) {
	m, path := fleettest.Clusters(t, 1), fleettest.ServicePath(0, 0)
	group := fleettest.GroupSpec("shop", 0, 0)
	group.ServiceAccounts = map[string]string{"server": "server"}
	m.MustApply(t, fleettest.GroupOps(t, 0, group)...)
	regular, headless := fleettest.ServiceSpec(0), fleettest.ServiceSpec(1)
	regular.Ports[0].TargetPort = regular.Ports[0].Port
	headless.Headless, headless.Labels, headless.Ports[0].Port, headless.Ports[0].TargetPort = true, regular.Labels, regular.Ports[0].Port, regular.Ports[0].Port

	expectWarnings(t, m, []intent.Op{
		fleettest.PutOp(t, path, regular),
		fleettest.PutOp(t, path+"/clients/c", fleettest.ClientSpec()),
		fleettest.PutOp(t, fleettest.ServicePath(0, 1), headless),
	})
}
