package importer

import (
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestObjectsNeededInAPIServer checks which objects are left alone, and which are imported but keep their originals.
func TestObjectsNeededInAPIServer(t *testing.T) {
	const (
		entry     = "{apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: a, namespace: shop"
		tcp       = "}, spec: {hosts: [db.example], resolution: DNS, ports: [{number: 5432, name: a, protocol: TCP}]"
		http      = "}, spec: {hosts: [db.example], resolution: DNS, ports: [{number: 80, name: a, protocol: HTTP}]"
		allocated = "}, status: {addresses: [{host: db.example, value: 240.240.0.1}]}}"
		strict    = "{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: a, namespace: istio-system}, spec: {mtls: {mode: STRICT}}}"
		route     = "{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: a, namespace: shop"
	)
	withZtunnel := func(c *Cluster) { c.HasZtunnel = true }
	for name, c := range map[string]struct {
		objects string
		change  func(*Cluster)
		want    string // the decision, and the start of the reason if there is one
	}{
		"an allocated address":     {entry + ", uid: u" + tcp + allocated, nil, "leave istiod allocates addresses only"},
		"no allocation":            {entry + ", uid: u" + tcp + "}}", nil, "take "},
		"an unknown status":        {entry + tcp + "}}", nil, "leave istiod allocates addresses only"},
		"allocation turned off":    {entry + ", labels: {networking.istio.io/enable-autoallocate-ip: 'false'}" + tcp + "}}", nil, "take "},
		"an address of its own":    {entry + tcp + ", addresses: [192.0.2.1]}}", nil, "take "},
		"HTTP by DNS":              {entry + ", uid: u" + http + allocated, nil, "take "},
		"HTTP to endpoints":        {entry + ", uid: u" + http + ", endpoints: [{address: 192.0.2.1}]" + allocated, nil, "leave istiod allocates addresses only"},
		"TLS by DNS":               {entry + ", uid: u" + strings.Replace(http, "HTTP", "TLS", 1) + allocated, nil, "leave it would lose the address"},
		"TLS without allocation":   {entry + ", uid: u" + strings.Replace(http, "HTTP", "TLS", 1) + "}}", nil, "take "},
		"a WasmPlugin before 1.30": {"{apiVersion: extensions.istio.io/v1alpha1, kind: WasmPlugin, metadata: {name: a, namespace: shop}}", func(c *Cluster) { c.Spec.Istio = &v1.IstioInstall{Version: "1.29"} }, "leave istiod reads WasmPlugins"},
		"a hidden address":         {entry + ", uid: u" + tcp + allocated, func(c *Cluster) { c.Bundle = parseObjects(t, entry+tcp+"}}") }, "refuse istiod allocates addresses only"},
		"health checks":            {"{apiVersion: networking.istio.io/v1, kind: WorkloadEntry, metadata: {name: a, namespace: shop, annotations: {proxy.istio.io/health-checks-enabled: 'true'}}}", nil, "leave istiod records"},
		"Argo Rollouts":            {route + ", managedFields: [{manager: rollouts-controller}]}}", nil, "leave a rollout controller"},
		"a policy for sidecars":    {strict, nil, "take "},
		"a policy for ztunnel":     {strict, withZtunnel, "take keep the original in the API server, because ztunnel is configured only from there: set the cluster's dataPlane"},
		"a record with ambient":    {strict, func(c *Cluster) { c.Spec.DataPlane = v1.Mixed }, "take keep the original in the API server, because ztunnel is configured only from there"},
		"a route in ambient mode":  {route + "}}", withZtunnel, "take "},
		"ExternalDNS":              {route + ", annotations: {external-dns.alpha.kubernetes.io/target: a.example}}}", nil, "take keep the original in the API server, where ExternalDNS"},
		"an unknown release":       {entry + http + "}}", func(c *Cluster) { c.Spec.Istio = nil }, "take keep the original in the API server, until the cluster's istio.version is 1.30"},
		"delivery by bundle":       {route + "}}", func(c *Cluster) { c.Spec.Delivery = v1.DeliverBundle }, "take keep the original in the API server, where `meshwright bundle install`"},
		"a finalizer":              {route + ", finalizers: [example.com/a]}}", nil, "take keep the original in the API server, where the controller"},
		"the parent of some route": {entry + http + "}}\n---\n{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: a, namespace: shop}, spec: {parentRefs: [{group: networking.istio.io, kind: ServiceEntry, name: a}]}}", nil, "take keep the original in the API server, where Gateway API routes"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := testCluster()
			cluster.Spec.Istio = &v1.IstioInstall{Version: "1.30"}
			if c.change != nil {
				c.change(&cluster)
			}
			item := NewPlan(parseObjects(t, c.objects), cluster)[0]
			if got := string(item.Decision) + " " + item.Reason; !strings.HasPrefix(got, c.want) || c.want == "take " && item.Reason != "" {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// TestPassthroughGateway imports the Gateway from Istio's multi-network guide, and similar Gateways that are harmless.
func TestPassthroughGateway(t *testing.T) {
	for server, want := range map[string]Decision{
		"tls: {mode: AUTO_PASSTHROUGH}, hosts: ['*.local']":                  Leave,
		"tls: {mode: AUTO_PASSTHROUGH}, hosts: ['*']":                        Leave,
		"tls: {mode: AUTO_PASSTHROUGH}, hosts: ['*.shop.svc.cluster.local']": Leave,
		"tls: {mode: AUTO_PASSTHROUGH}, hosts: [db.shop.svc.cluster.local]":  Take,
		"tls: {mode: AUTO_PASSTHROUGH}, hosts: ['*.global']":                 Take,
		"tls: {mode: PASSTHROUGH}, hosts: ['*']":                             Take,
	} {
		objects := parseObjects(t, `{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: a, namespace: istio-system},
			spec: {selector: {istio: eastwestgateway}, servers: [{port: {number: 15443}, `+server+"}]}}")
		if got := NewPlan(objects, testCluster())[0]; got.Decision != want {
			t.Errorf("%s: the decision is %s (%s), want %s", server, got.Decision, got.Reason, want)
		}
	}
}
