package admission

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestAmbientRefused(t *testing.T) {
	for want, spec := range map[string]*v1.ClusterSpec{
		"only from the API server": {DataPlane: v1.Ambient, Delivery: v1.DeliverXDS},
		"require Istio 1.24":       {DataPlane: v1.Mixed, Istio: &v1.IstioInstall{Version: "1.23"}},
	} {
		if _, err := validateWrite(t, fleettest.Fleet(t, 2), nil, fleettest.PutOp(t, fleettest.ClusterPath(0), spec)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

// TestSidecarGroupInAmbientCluster checks that policies must be delivered to ztunnel even for a sidecar group
// in an ambient cluster, because the group's pods could end up in ambient mode by mistake.
func TestSidecarGroupInAmbientCluster(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	for group := range m.State().List(intent.KindGroup, "") {
		spec := *group.GroupSpec()
		spec.DataPlane = v1.Sidecar
		m.MustApply(t, fleettest.PutOp(t, group.Path, &spec))
	}
	for delivery, want := range map[v1.Delivery]string{"": "<nil>", v1.DeliverXDS: "only from the API server"} {
		record := fleettest.PutOp(t, fleettest.ClusterPath(0), &v1.ClusterSpec{DataPlane: v1.Mixed, Delivery: delivery})
		if _, err := validateWrite(t, m, nil, record); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("delivery %q: got %v, want %q", delivery, err, want)
		}
	}
}

func TestRecordLosesZtunnel(t *testing.T) {
	const refusal = "cluster c0 must keep dataPlane mixed or ambient, because its ambient pods could no longer use the CA from the hub: " +
		"first move these apps back to sidecars, as `meshwright help tasks/ambient#migrate` describes:\n  app p/g0/server"
	for name, test := range map[string]struct {
		record, group v1.DataPlane
		ca            v1.CASource
		want          string
	}{
		"an ambient group":          {v1.Mixed, v1.Ambient, v1.CAFromHub, refusal},
		"a mixed group":             {v1.Mixed, v1.Mixed, v1.CAFromHub, refusal},
		"inherited ambient mode":    {v1.Ambient, "", v1.CAFromHub, refusal},
		"the last step back":        {v1.Mixed, "", v1.CAFromHub, "<nil>"},
		"a group with sidecars":     {v1.Ambient, v1.Sidecar, v1.CAFromHub, "<nil>"},
		"a cluster with its own CA": {v1.Ambient, "", "cluster", "<nil>"},
	} {
		record := func(plane v1.DataPlane) intent.Op {
			return fleettest.PutOp(t, fleettest.ClusterPath(0), &v1.ClusterSpec{DataPlane: plane, MeshCA: test.ca, TrustDomain: "a.example"})
		}
		m := fleettest.Fleet(t, 2)
		m.MustApply(t, record(test.record), fleettest.PutOp(t, fleettest.GroupPath(0), &intent.GroupSpec{
			Namespace: "shop", DataPlane: test.group,
			Placements: []intent.Placement{{App: "server", Clusters: fleettest.ClusterRefs(0)}, {App: "client", Clusters: fleettest.ClusterRefs(1)}},
		}))
		if _, err := validateWrite(t, m, nil, record("")); fmt.Sprint(err) != test.want {
			t.Errorf("%s: got %v, want %s", name, err, test.want)
		}
	}
}

// TestSharedHostNeedsSidecars checks that the refusal names each of the apps that call one external host.
func TestSharedHostNeedsSidecars(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	group := func(plane v1.DataPlane) intent.Op {
		on := fleettest.ClusterRefs(1)
		return fleettest.PutOp(t, fleettest.GroupPath(0), &intent.GroupSpec{Namespace: "shop", Placements: []intent.Placement{
			{App: "server", Clusters: on},
			{App: "client", Clusters: on},
			{App: "a", Clusters: on, DataPlane: plane},
			{App: "b", Clusters: on, DataPlane: plane},
		}})
	}
	m.MustApply(t, group(""))
	want := "these apps need sidecars, so set dataPlane to sidecar in their placements, or change their calls:"
	for _, app := range []string{"a", "b"} {
		m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0)+intent.Path("/external-services/bank-"+app), &v1.ExternalServiceSpec{
			App: app, Host: "bank.example.com", Port: 80, Protocol: "HTTP", TLS: &v1.ExternalServiceTLS{Mode: v1.OriginateSimple},
		}))
		want += fmt.Sprintf("\n  app p/g0/%s on cluster c1: externalservice p/g0/bank-%[1]s uses tls or egressGateway", app)
	}
	if _, err := validateWrite(t, m, nil, group(v1.Ambient)); fmt.Sprint(err) != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestCallsThatNeedSidecars(t *testing.T) {
	const (
		refusal = "these apps need sidecars, so set dataPlane to sidecar in their placements, or change their calls:"
		caller  = "\n  app p/g0/client on cluster c1: it calls service p/g0/in0 in another cluster"
		callee  = "\n  app p/g0/server on cluster c0: client p/g0/in0/c calls it from another cluster"
		behind  = "\n  app p/g0/server on cluster c1: client p/g0/in0/c has rules for requests, " +
			"and that client's sidecar would bypass the waypoint that checks them"
		remote    = refusal + caller
		inherited = refusal + "\n  app p/g0/client on cluster c1, whose dataPlane it inherits: it calls service p/g0/in0 in another cluster"
		external  = refusal + "\n  app p/g0/client on cluster c1: externalservice p/g0/bank uses tls or egressGateway"
	)
	service := fleettest.ServicePath(0, 0)
	group := func(server, client v1.DataPlane, serverClusters ...int) intent.Op {
		return fleettest.PutOp(t, fleettest.GroupPath(0), &intent.GroupSpec{Namespace: "shop", Placements: []intent.Placement{
			{App: "server", DataPlane: server, Clusters: fleettest.ClusterRefs(serverClusters...)},
			{App: "client", DataPlane: client, Selector: &v1.Selector{MatchLabels: map[string]string{"index": "1"}}},
		}})
	}
	externalService := func(spec v1.ExternalServiceSpec) intent.Op {
		spec.App, spec.Host, spec.Port, spec.Protocol = "client", "bank.example.com", 80, "HTTP"
		return fleettest.PutOp(t, service.Parent()+"/external-services/bank", &spec)
	}
	ambientCluster := func(i int) intent.Op {
		return fleettest.PutOp(t, fleettest.ClusterPath(i), &v1.ClusterSpec{DataPlane: v1.Ambient}, "index", "1")
	}
	local := group(v1.Ambient, v1.Ambient, 0, 1)
	withTLS := externalService(v1.ExternalServiceSpec{TLS: &v1.ExternalServiceTLS{Mode: v1.OriginateSimple}})
	addClient, removeClient := fleettest.PutOp(t, service+"/clients/c", fleettest.ClientSpec()), fleettest.RemoveOp(service+"/clients/c")
	known, fleetWide := fleettest.ServiceSpec(0), fleettest.ServiceSpec(0)
	known.Ports[0].TargetPort, fleetWide.Ports[0].TargetPort, fleetWide.Scope = 8080, 8080, v1.ScopeFleet
	withoutTargetPort := fleettest.PutOp(t, service, fleettest.ServiceSpec(0))
	const guessed = "service p/g0/in0 on cluster c1: calls go directly to the service's pods when it has ambient pods or clients: set each port's targetPort to match the Kubernetes Service"

	for name, test := range map[string]struct {
		before []intent.Op
		write  intent.Op
		want   string // the error
	}{
		"an ambient client":                {nil, group("", v1.Ambient, 0), remote},
		"a mixed client":                   {nil, group("", v1.Mixed, 0), remote},
		"an ambient service":               {nil, group(v1.Ambient, "", 0), refusal + callee},
		"a new client":                     {[]intent.Op{removeClient, ambientCluster(1)}, addClient, inherited},
		"the service leaves a cluster":     {[]intent.Op{local}, group(v1.Ambient, v1.Ambient, 0), remote + callee},
		"TLS origination":                  {[]intent.Op{local}, withTLS, external},
		"an egress gateway":                {[]intent.Op{local}, externalService(v1.ExternalServiceSpec{EgressGateway: true}), external},
		"an app with TLS turns ambient":    {[]intent.Op{withTLS}, local, external + behind},
		"a removed targetPort":             {[]intent.Op{group(v1.Ambient, "", 1)}, withoutTargetPort, guessed},
		"an ambient client, no targetPort": {[]intent.Op{withoutTargetPort}, group("", v1.Ambient, 1), guessed},

		"sidecars, no targetPort":        {[]intent.Op{ambientCluster(1), group("", v1.Sidecar, 0)}, withoutTargetPort, ""},
		"a cluster, no targetPort":       {[]intent.Op{withoutTargetPort}, ambientCluster(0), ""},
		"a revocation, no targetPort":    {[]intent.Op{withoutTargetPort, local}, removeClient, ""},
		"a mixed service":                {nil, group(v1.Mixed, "", 0), ""},
		"calls within each cluster":      {nil, local, ""},
		"local calls with a wide scope":  {[]intent.Op{local}, fleettest.PutOp(t, service, fleetWide), ""},
		"a plain external service":       {[]intent.Op{local}, externalService(v1.ExternalServiceSpec{}), ""},
		"sidecars on an ambient cluster": {[]intent.Op{group("", v1.Sidecar, 0), ambientCluster(1)}, withTLS, ""},
		"a changed cluster":              {[]intent.Op{withTLS}, ambientCluster(1), ""},
		"a new cluster":                  {[]intent.Op{group("", "", 0), withTLS}, ambientCluster(2), ""},
		"a later write of the service":   {[]intent.Op{ambientCluster(1)}, fleettest.PutOp(t, service, fleetWide), ""},
		"a later revocation":             {[]intent.Op{ambientCluster(1)}, removeClient, ""},
	} {
		t.Run(name, func(t *testing.T) {
			m := fleettest.Fleet(t, 2)
			m.MustApply(t, fleettest.PutOp(t, service, known))
			for _, op := range test.before {
				m.MustApply(t, op)
			}
			got := ""
			if _, err := validateWrite(t, m, nil, test.write); err != nil {
				got = err.Error()
			}
			if got != test.want {
				t.Errorf("got the error %q, want %q", got, test.want)
			}
		})
	}
}
