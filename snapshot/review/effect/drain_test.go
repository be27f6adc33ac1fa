package effect

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestDrains checks which writes close open connections, and to which services.
func TestDrains(t *testing.T) {
	store := fleettest.Clusters(t, 3)
	store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
	store.MustApply(t, fleettest.ServiceOps(t, 0, 0)...)
	web, db, tcp := fleettest.ServicePath(0, 0), fleettest.ServicePath(0, 1), fleettest.ServiceSpec(1)
	tcp.Ports[0].Protocol = "TCP"
	spread := fleettest.GroupSpec("shop", 0, 1)
	spread.Placements[1].Clusters = fleettest.ClusterRefs(1, 2)
	split := &v1.RouteSpec{Split: []v1.Split{{Weight: 100, Cluster: "edge/c0"}}}
	mixed := fleettest.CopySpec(db, tcp)
	mixed.Ports = append(mixed.Ports, v1.ServicePort{Port: 9090, TargetPort: 9090, Protocol: "HTTP"})
	onlyGET := func(path string) *v1.ClientRuleSpec {
		return &v1.ClientRuleSpec{Action: v1.Allow, Methods: []string{"GET"}, Paths: []string{path}}
	}
	const byPolicy = ".shop.mesh.internal on c0 will be closed within 45 s, because the pods' policies change"
	for _, step := range []struct {
		name string
		op   intent.Op
		want []string
	}{
		{"another service", fleettest.PutOp(t, db, tcp), []string{"open connections to svc1" + byPolicy}},
		{"a client", fleettest.PutOp(t, db+"/clients/c", fleettest.ClientSpec()), []string{"open connections to svc1" + byPolicy}},
		{"a comment", fleettest.PutOp(t, db+"/clients/c", fleettest.ClientSpec(), "why", "because"), nil},
		{"another cluster for the client", fleettest.PutOp(t, fleettest.GroupPath(0), spread), nil},
		{"a split of requests", fleettest.PutOp(t, web+"/routes/r", split), nil},
		{"a split of connections", fleettest.PutOp(t, db+"/routes/r", split), []string{
			"open TCP connections to svc1.shop.mesh.internal on c0 will be closed within 45 s, because their routes change",
		}},
		{"an HTTP port beside the TCP port", fleettest.PutOp(t, db, mixed), nil},
		{"a rule for requests", fleettest.PutOp(t, db+"/clients/c/rules/r", onlyGET("/a")), []string{"open connections to svc1" + byPolicy}},
		{"another path", fleettest.PutOp(t, db+"/clients/c/rules/r", onlyGET("/b")), []string{"open HTTP connections to svc1" + byPolicy}},
		{"a mode that no pod inherits", traffictest.PutRaw(t, resource.PeerAuthentication, "shop/mode", "spec: {mtls: {mode: PERMISSIVE}}"), nil},
		{"a policy of the mesh", traffictest.PutRaw(t, resource.AuthorizationPolicy, "istio-system/all", "spec: {}"), []string{
			"open connections to svc0" + byPolicy, "open connections to svc1" + byPolicy,
		}},
	} {
		old, next, changes := store.MustChange(t, step.op)
		var got []string
		for _, d := range effectsOf(t, old, next, changes).Drains {
			got = append(got, d.Text)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}

// A closing policy is in the listeners of all pods in its namespace, including those of other groups.
func TestDrainsOfClosedNamespace(t *testing.T) {
	store := fleettest.Clusters(t, 2)
	store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0))...)
	store.MustApply(t, fleettest.ServiceOps(t, 0, 0)...)
	closing := func(group int, namespace string, cluster int, annotations ...string) intent.Op {
		spec := fleettest.GroupSpec(namespace, cluster, cluster)
		spec.Undeclared = "deny"
		return fleettest.PutOp(t, fleettest.GroupPath(group), spec, annotations...)
	}
	drained := []string{"open connections to svc0.shop.mesh.internal on c0 will be closed within 45 s, because the pods' policies change"}
	for _, step := range []struct {
		name string
		op   intent.Op
		want []string
	}{
		{"closed on another cluster", closing(1, "shop", 1), nil},
		{"closed on the service's cluster", closing(1, "shop", 0), drained},
		{"a comment", closing(1, "shop", 0, "why", "because"), nil},
		{"closed by a second group", closing(2, "shop", 0), drained},
		{"the second group is deleted", fleettest.RemoveOp(fleettest.GroupPath(2)), drained},
		{"another namespace", closing(1, "office", 0), drained},
		{"closed again", closing(1, "shop", 0), drained},
		{"reopened", fleettest.PutOp(t, fleettest.GroupPath(1), fleettest.GroupSpec("shop", 0, 0)), drained},
	} {
		old, next, changes := store.MustChange(t, step.op)
		var got []string
		for _, d := range effectsOf(t, old, next, changes).Drains {
			got = append(got, d.Text)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
		isCompared := slices.Contains(newComparison(clusterclass.NewFleet(nil, old, next), changes, nil).units, fleettest.ServicePath(0, 0))
		if isCompared && step.want == nil {
			t.Errorf("%s: the calls to the service are compared, although the write can't affect them", step.name)
		}
	}
}

// TestCallerAndGatewayDrains checks the writes that close connections at callers and at ingress gateways.
func TestCallerAndGatewayDrains(t *testing.T) {
	const fleet = `
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.1]}, {name: ingress, role: ingress, addresses: [192.0.2.3]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.2]}]}
`
	group := func(chatClusters string) string {
		return `---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {chat: {labels: {app: chat}}, news: {labels: {app: news}}, blog: {labels: {app: blog}}}
  placements: [{apps: [chat], clusters: [` + chatClusters + `]}, {apps: [news, blog, web], clusters: [a]}]
`
	}
	service := func(name, fields string) string {
		return fmt.Sprintf(`---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: %s, project: shop, group: prod}
spec: {ports: [{port: 80, targetPort: 80, protocol: HTTP}], clients: [web], %s}
`, name, fields)
	}
	chat := func(fields string) string {
		return strings.Replace(service("chat", fields), "HTTP}", "HTTP}, {port: 1883, targetPort: 1883, protocol: TCP}", 1)
	}
	exposed := func(name, secret string) string {
		return service(name, fmt.Sprintf("expose: {hosts: [%s.example.com], tls: {credentialName: %s}}", name, secret))
	}
	atCallers := func(clusters string) []string {
		return []string{"open TCP connections to chat.shop.mesh.internal on " + clusters + " will be closed within 45 s, because their routes change"}
	}
	byPolicy := []string{"open TCP connections to chat.shop.mesh.internal on a and b will be closed within 45 s, because their traffic policy changes"}
	atGateway := []string{"open connections to chat.example.com on a will be closed within 45 s, because the ingress gateway's server for its certificate changes"}
	const route, idle = "routes: [{name: all, timeout: 3s}]", "trafficPolicy: {idleTimeout: 2h}"
	for _, test := range []struct {
		name, before, after string
		want                []string
	}{
		{"a first route", chat(""), chat(route), nil},
		{"a first route with failover", chat("scope: fleet"), chat("scope: fleet, " + route), nil},
		{"a limit", chat(""), chat("trafficPolicy: {circuitBreaking: {maxConnections: 9}}"), nil},
		{"an idle timeout", chat(""), chat(idle), byPolicy},
		{"the same idle timeout", chat(idle), chat("trafficPolicy: {idleTimeout: 120m}"), nil},
		{"an idle timeout for HTTP", service("chat", ""), service("chat", idle), nil},
		{"affinity by address", chat(""), chat("trafficPolicy: {loadBalancing: {consistentHash: {useSourceIp: true}}}"), byPolicy},
		{"failover", chat(""), chat("scope: fleet"), atCallers("a")},
		{"weights", chat("scope: fleet"), chat("trafficPolicy: {locality: {mode: none}}"), atCallers("a")},
		{"a placement next to the caller", chat("") + group("b"), group("a, b"), atCallers("a")},
		{"a placement elsewhere", chat("") + group("a"), group("a, b"), nil},
		{"a host joins a certificate", exposed("chat", "one"), exposed("news", "one"), atGateway},
		{"a host leaves a certificate", exposed("chat", "one") + exposed("news", "one"), service("news", ""), atGateway},
		{"the first host leaves a certificate", exposed("blog", "one") + exposed("chat", "one"), service("blog", ""), atGateway},
		{"another Secret", exposed("chat", "one"), exposed("chat", "two"), atGateway},
		{"a host with its own certificate", exposed("chat", "one"), exposed("news", "two"), nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			store := fleettest.NewMemoryStore()
			for _, ops := range fleettest.ParseWrites(t, fleet+group("a, b")+test.before) {
				store.MustApply(t, ops...)
			}
			old, next, changes := store.MustChange(t, fleettest.DocumentOps(t, fleettest.ParseDocuments(t, test.after)[0])...)
			var got []string
			for _, d := range effectsOf(t, old, next, changes).Drains {
				if d.Cause != response.DrainByPolicies { // see TestDrains
					got = append(got, d.Text)
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("drains (-want +got):\n%s", diff)
			}
		})
	}
}

// TestClusterDrains checks which changes of a cluster record close all of the cluster's connections. None of them
// changes a call, or keeps it from being evaluated.
func TestClusterDrains(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	put := func(i int, reports bool, edit func(*v1.ClusterSpec)) intent.Op {
		spec := fleettest.ClusterSpec(i)
		spec.ReportFailedCalls = new(reports)
		edit(spec)
		return fleettest.PutOp(t, fleettest.ClusterPath(i), spec)
	}
	nothing := func(*v1.ClusterSpec) {}
	noProbes := func(s *v1.ClusterSpec) { s.Probes = v1.ProbesDisabled }
	address := func(text string) func(*v1.ClusterSpec) {
		return func(s *v1.ClusterSpec) { s.FailedCallsAddress = text }
	}
	drain := func(clusters, reason string) []string {
		return []string{"open TCP connections of all sidecars and gateways on " + clusters + " will be closed within 45 s, because " + reason}
	}
	const moves = "the address for reports of failed calls changes"
	for _, step := range []struct {
		name string
		ops  []intent.Op
		want []string
	}{
		{"an unused address", []intent.Op{put(0, false, address("192.0.2.1:80"))}, nil},
		{"turned on", []intent.Op{put(0, true, nothing), put(1, true, nothing)}, drain("c0 and c1", "reportFailedCalls is turned on")},
		{"no probes", []intent.Op{put(0, true, noProbes)}, nil},
		{"the default address", []intent.Op{put(0, true, address("agent.istio-system.svc.cluster.local.:15019"))}, nil},
		{"another port", []intent.Op{put(0, true, address("agent.istio-system.svc.cluster.local.:80"))}, drain("c0", moves)},
		{"turned off", []intent.Op{put(0, false, nothing)}, drain("c0", "reportFailedCalls is turned off")},
		{"a new cluster", []intent.Op{put(2, true, nothing)}, nil},
		{"another cluster domain", []intent.Op{put(2, true, func(s *v1.ClusterSpec) { s.ClusterDomain = "k8s.local" })}, drain("c2", moves)},
		{"a deleted cluster", []intent.Op{fleettest.RemoveOp(fleettest.ClusterPath(2))}, nil},
	} {
		old, next, changes := store.MustChange(t, step.ops...)
		effects := effectsOf(t, old, next, changes)
		var got []string
		for _, d := range effects.Drains {
			got = append(got, d.Text)
		}
		for _, call := range effects.Traffic {
			got = append(got, call.Text)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}
