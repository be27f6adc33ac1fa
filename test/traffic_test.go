package test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

const trafficGroup = "/v2/projects/shop/composite-apps/traffic/v1/deployment-intent-groups/g"

// trafficFleet has clusters with servers in two regions, one of them with a host
// name as address, a cluster with clients only, and one with both.
const trafficFleet = `
anchor: /v2/cluster-providers/edge/clusters/one
spec:
  network: one
  region: eu
  zone: z1
  gateways: [{name: ew, role: eastwest, addresses: [192.0.2.1, 192.0.2.2]}]
---
anchor: /v2/cluster-providers/edge/clusters/three
spec:
  network: three
  region: us
  zone: z1
  gateways: [{name: ew, role: eastwest, addresses: [192.0.2.3], ports: {tls: 31443}}]
---
anchor: /v2/cluster-providers/edge/clusters/named
spec:
  network: named
  region: eu
  zone: z2
  gateways: [{name: ew, role: eastwest, addresses: [gateway.example.com]}]
---
anchor: /v2/cluster-providers/edge/clusters/caller
spec:
  network: caller
  region: eu
  zone: z1
  authorities: [127.0.0.2]
---
anchor: /v2/cluster-providers/edge/clusters/both
spec:
  network: both
  region: eu
  zone: z2
  authorities: [127.0.0.3]
  gateways: [{name: ew, role: eastwest, addresses: [192.0.2.4]}]
---
anchor: ` + trafficGroup + `
spec:
  namespace: shop
  placements:
  - {app: solo, clusters: [{clusterProvider: edge, cluster: one}]}
  - {app: pair, clusters: [{clusterProvider: edge, cluster: one}, {clusterProvider: edge, cluster: three}]}
  - {app: behind-name, clusters: [{clusterProvider: edge, cluster: one}, {clusterProvider: edge, cluster: named}]}
  - {app: wide, clusters: [{clusterProvider: edge, cluster: one}, {clusterProvider: edge, cluster: three}, {clusterProvider: edge, cluster: both}]}
  - {app: here, clusters: [{clusterProvider: edge, cluster: both}]}
  - {app: web, clusters: [{clusterProvider: edge, cluster: caller}, {clusterProvider: edge, cluster: both}]}
  - {app: checkout, clusters: [{clusterProvider: edge, cluster: both}]}
---
anchor: ` + trafficGroup + `/traffic-group-intents/t
`

// trafficInbound adds a service and its client to the traffic fleet. rest is the
// rest of the service's spec.
func trafficInbound(t *testing.T, h *meshwright.Node, name, app, client, rest string) {
	t.Helper()
	path := trafficGroup + "/traffic-group-intents/t/inbound-intents/" + name
	h.Put(t, path, fmt.Sprintf("metadata: {name: %[1]s}\nspec: {app: %[2]s, appLabel: app=%[1]s, serviceName: %[1]s, %[3]s}", name, app, rest))
	h.Put(t, path+"/clients/c", fmt.Sprintf("metadata: {name: c}\nspec: {app: %s, appLabel: app=c, namespaces: [], cidrs: []}", client))
}

// kubernetesService adds a Kubernetes service with one pod to cluster both, as a
// Kubernetes registry would.
func kubernetesService(t *testing.T, h *meshwright.Node, name string, port int) {
	t.Helper()
	intent, body := meshwright.Raw(t, "edge/both", fmt.Sprintf(`{apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: %[1]s, namespace: shop},
  spec: {hosts: [%[1]s.shop.svc.cluster.local], location: MESH_INTERNAL, resolution: STATIC,
  ports: [{number: %[2]d, name: port, protocol: HTTP}], endpoints: [{address: 10.0.0.1}]}}`, name, port))
	h.Put(t, trafficGroup+"/traffic-group-intents/t/istio-resources/"+intent, body)
}

// addLocalPod adds a pod of a service to cluster both. It is in another zone than the callers there.
func addLocalPod(t *testing.T, h *meshwright.Node, service string) {
	t.Helper()
	intent, body := meshwright.Raw(t, "edge/both", fmt.Sprintf(`{apiVersion: networking.istio.io/v1, kind: WorkloadEntry, metadata: {name: %[1]s, namespace: shop},
  spec: {address: 10.0.0.2, locality: eu/z3, labels: {app: %[1]s}}}`, service))
	h.Put(t, trafficGroup+"/traffic-group-intents/t/istio-resources/"+intent, body)
}

// trafficView has the configurations of the proxies of one cluster.
type trafficView struct{ sidecar *proxy.Config }

// readTraffic starts an istiod for a cluster of the traffic fleet, and reads from
// it.
func readTraffic(t *testing.T, h *meshwright.Node, n int, cluster, locality string) trafficView {
	t.Helper()
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(n), ClusterID: cluster, Network: cluster})
	waitForBundle(t, h, i, "edge/"+cluster)
	sidecar := proxy.Node{
		Name: "web-1", Namespace: "shop", Labels: map[string]string{"app": "web"},
		ClusterID: cluster, Network: cluster, Locality: locality,
	}
	return trafficView{proxy.Read(t, i.XDSAddr(), sidecar)}
}

const (
	httpPort  = "port: 8080, protocol: HTTP"
	allLimits = `, trafficPolicy: {circuitBreaking: {maxConnections: 11, connectTimeout: 3s, http1MaxPendingRequests: 12,
  http2MaxRequests: 13, maxRequestsPerConnection: 14, consecutive5xxErrors: 15, interval: 16s, baseEjectionTime: 17s, maxEjectionPercent: 18}}`
)

func httpPolicy(of string) string { return httpPort + ", trafficPolicy: {" + of + "}" }

// TestTraffic checks with real istiods the effect of traffic policies and localities
// on the sidecar of a client.
func TestTraffic(t *testing.T) {
	t.Parallel()
	h := meshwright.Start(t)
	h.Run(t, trafficFleet, "apply", "-f", "-")
	trafficInbound(t, h, "round", "solo", "web", httpPolicy("loadBalancing: {type: ROUND_ROBIN}"))
	trafficInbound(t, h, "limited", "solo", "web", httpPort+allLimits)
	trafficInbound(t, h, "limited-tcp", "pair", "web", "port: 8081, protocol: TCP"+allLimits)
	trafficInbound(t, h, "failing", "here", "web", httpPolicy("circuitBreaking: {maxConnections: 11}"))
	kubernetesService(t, h, "failing", 8080)
	trafficInbound(t, h, "nearest", "wide", "web", "targetPort: 8080, "+httpPolicy("locality: {mode: local-first, failover: [{from: eu, to: us}]}"))
	trafficInbound(t, h, "weighted", "pair", "web", httpPolicy("locality: {mode: weighted, weights: {edge/one: 60, edge/three: 40}}"))
	trafficInbound(t, h, "weighted-here", "wide", "web", "targetPort: 8080, "+httpPolicy("locality: {mode: weighted, weights: {edge/one: 60, edge/both: 40}}"))
	trafficInbound(t, h, "anywhere", "wide", "web", "targetPort: 8080, "+httpPolicy("locality: {mode: none}"))
	trafficInbound(t, h, "behind-name", "behind-name", "web", httpPort)
	trafficInbound(t, h, "grpc", "wide", "web", "port: 9090, targetPort: 9090, protocol: GRPC, scope: fleet")
	trafficInbound(t, h, "tcp", "wide", "web", "port: 5432, targetPort: 5432, protocol: TCP, scope: fleet")
	trafficInbound(t, h, "tls", "wide", "web", "port: 8443, targetPort: 8443, protocol: TLS, scope: fleet")
	trafficInbound(t, h, "near", "here", "checkout", httpPort)

	for _, name := range []string{"nearest", "weighted-here", "anywhere", "grpc", "tcp", "tls"} {
		addLocalPod(t, h, name)
	}

	w := trafficViews{caller: readTraffic(t, h, 2, "caller", "eu/z1"), both: readTraffic(t, h, 3, "both", "eu/z2")}
	t.Run("limits", w.checkLimits)
	t.Run("outliers", w.checkOutliers)
	t.Run("localities", w.checkLocalities)
}

// trafficViews has the configurations of two clusters: one with clients only, and
// one that also has servers.
type trafficViews struct {
	caller, both trafficView
}

func (w *trafficViews) checkLimits(t *testing.T) {
	sidecar := w.caller.sidecar
	type breaking struct {
		Limits  proxy.CircuitBreakers
		Outlier *proxy.OutlierDetection
	}
	outlier := &proxy.OutlierDetection{Consecutive5xx: 15, Interval: 16 * time.Second, BaseEjectionTime: 17 * time.Second, MaxEjectionPercent: 18}
	got := map[string]breaking{}
	for _, cluster := range []string{proxy.Cluster(8080, "", "limited.shop.mesh.internal"), proxy.Cluster(8081, "", "limited-tcp.shop.mesh.internal"), proxy.Cluster(8080, "", "round.shop.mesh.internal"), proxy.Cluster(8080, "", "nearest.shop.mesh.internal")} {
		got[cluster] = breaking{sidecar.CircuitBreakers(cluster), sidecar.OutlierDetection(cluster)}
	}
	want := map[string]breaking{
		"outbound|8080||limited.shop.mesh.internal":     {proxy.CircuitBreakers{Connections: 11, Pending: 12, Requests: 13, PerConnection: 14, ConnectTimeout: 3 * time.Second}, outlier},
		"outbound|8081||limited-tcp.shop.mesh.internal": {proxy.CircuitBreakers{Connections: 11, ConnectTimeout: 3 * time.Second}, outlier},
		"outbound|8080||round.shop.mesh.internal":       {proxy.CircuitBreakers{ConnectTimeout: 10 * time.Second}, nil},
		// For a failover, proxies must detect failures, and be able to eject all endpoints.
		"outbound|8080||nearest.shop.mesh.internal": {proxy.CircuitBreakers{ConnectTimeout: 2 * time.Second}, &proxy.OutlierDetection{ConsecutiveGatewayErrors: 5, MaxEjectionPercent: 100}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("limits and ejections (-want +got):\n%s", diff)
	}
}

// checkOutliers checks that a pod is ejected for the application's own 500s. An
// endpoint for all pods of a cluster, such as a gateway or the address of a service,
// must never be.
func (w *trafficViews) checkOutliers(t *testing.T) {
	for _, test := range []struct {
		endpoints string
		from      *proxy.Config
		host      string
		want      *proxy.OutlierDetection
	}{
		{"gateways", w.caller.sidecar, "failing.shop.mesh.internal", &proxy.OutlierDetection{ConsecutiveGatewayErrors: 5}},
		{"the service's address", w.both.sidecar, "failing.shop.mesh.internal", &proxy.OutlierDetection{ConsecutiveGatewayErrors: 5}},
		{"pods", w.both.sidecar, "failing.shop.svc.cluster.local", &proxy.OutlierDetection{Consecutive5xx: 5}},
	} {
		if diff := cmp.Diff(test.want, test.from.OutlierDetection(proxy.Cluster(8080, "", test.host))); diff != "" {
			t.Errorf("errors that eject %s (-want +got):\n%s", test.endpoints, diff)
		}
	}
}

// checkLocalities compares where calls go from a cluster without servers in eu/z1,
// and from one with servers in eu/z2.
func (w *trafficViews) checkLocalities(t *testing.T) {
	caller, both := w.caller.sidecar, w.both.sidecar
	type places = []proxy.Locality
	one := func(priority uint32) proxy.Locality {
		return proxy.Locality{Place: "eu/z1", Priority: priority, Weight: 2, Endpoints: []string{"192.0.2.1:15443", "192.0.2.2:15443"}}
	}
	at := func(place string, priority, weight uint32, address string) proxy.Locality {
		l := proxy.Locality{Place: place, Priority: priority, Weight: weight, Endpoints: []string{address}}
		if weight > 1 {
			l.Endpoints[0] = fmt.Sprintf("%s x %d", address, weight)
		}
		return l
	}
	sixty := proxy.Locality{Place: "eu/z1", Weight: 120, Endpoints: []string{"192.0.2.1:15443 x 60", "192.0.2.2:15443 x 60"}}
	type row struct {
		name         string
		port         int
		caller, both places
	}
	rows := []row{
		{"round", 8080, places{one(0)}, places{one(0)}},
		{
			"weighted", 8080,
			places{sixty, at("us/z1", 0, 80, "192.0.2.3:31443")},
			places{sixty, at("us/z1", 0, 80, "192.0.2.3:31443")},
		},
		{
			"weighted-here", 8080,
			places{sixty, at("eu/z2", 0, 80, "192.0.2.4:15443")},
			// A route gives this cluster its share.
			places{at("eu/z3", 0, 1, "10.0.0.2:8080"), {Place: sixty.Place, Priority: 1, Weight: sixty.Weight, Endpoints: sixty.Endpoints}},
		},
		{
			"anywhere", 8080,
			places{one(0), at("eu/z2", 0, 2, "192.0.2.4:15443"), at("us/z1", 0, 2, "192.0.2.3:31443")},
			places{one(0), at("eu/z3", 0, 1, "10.0.0.2:8080"), at("us/z1", 0, 2, "192.0.2.3:31443")},
		},
		{
			"behind-name", 8080,
			places{one(0), at("eu/z2", 1, 2, "gateway.example.com:15443")},
			places{at("eu/z2", 0, 2, "gateway.example.com:15443"), one(1)},
		},
		{"near", 8080, nil, places{at("", 0, 1, "near.shop.svc.cluster.local:8080")}},
	}
	for name, port := range map[string]int{"nearest": 8080, "grpc": 9090, "tcp": 5432, "tls": 8443} {
		local := fmt.Sprint("10.0.0.2:", port)
		rows = append(rows, row{
			name, port,
			places{one(0), at("eu/z2", 1, 2, "192.0.2.4:15443"), at("us/z1", 2, 2, "192.0.2.3:31443")},
			places{at("eu/z3", 0, 1, local), one(1), at("us/z1", 2, 2, "192.0.2.3:31443")},
		})
	}
	for _, test := range rows {
		cluster := proxy.Cluster(test.port, "", test.name+".shop.mesh.internal")
		if diff := cmp.Diff(test.caller, caller.Localities(cluster)); diff != "" {
			t.Errorf("%s, called from a cluster without servers (-want +got):\n%s", test.name, diff)
		}
		if diff := cmp.Diff(test.both, both.Localities(cluster)); diff != "" {
			t.Errorf("%s, called from a cluster with servers (-want +got):\n%s", test.name, diff)
		}
	}
}
