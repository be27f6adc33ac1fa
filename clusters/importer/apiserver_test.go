package importer

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

// TestObjectsNeededInAPIServer checks which objects are left alone, and which are imported but not handed over.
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
		want    string // the decision, "stays" or "goes", and the start of the reason
	}{
		"an allocated address":     {entry + ", uid: u" + tcp + allocated, nil, "leave stays istiod allocates addresses only"},
		"no allocation":            {entry + ", uid: u" + tcp + "}}", nil, "take goes"},
		"an unknown status":        {entry + tcp + "}}", nil, "leave stays istiod allocates addresses only"},
		"allocation turned off":    {entry + ", labels: {networking.istio.io/enable-autoallocate-ip: 'false'}" + tcp + "}}", nil, "take goes"},
		"an address of its own":    {entry + tcp + ", addresses: [192.0.2.1]}}", nil, "take goes"},
		"HTTP by DNS":              {entry + ", uid: u" + http + allocated, nil, "take goes"},
		"HTTP to endpoints":        {entry + ", uid: u" + http + ", endpoints: [{address: 192.0.2.1}]" + allocated, nil, "leave stays istiod allocates addresses only"},
		"TLS by DNS":               {entry + ", uid: u" + strings.Replace(http, "HTTP", "TLS", 1) + allocated, nil, "leave stays it would lose the address"},
		"TLS without allocation":   {entry + ", uid: u" + strings.Replace(http, "HTTP", "TLS", 1) + "}}", nil, "take goes"},
		"a WasmPlugin before 1.30": {"{apiVersion: extensions.istio.io/v1alpha1, kind: WasmPlugin, metadata: {name: a, namespace: shop}}", func(c *Cluster) { c.Spec.Istio = &intent.IstioInstall{Version: "1.29"} }, "leave stays istiod reads WasmPlugins"},
		"a hidden address":         {entry + ", uid: u" + tcp + allocated, func(c *Cluster) { c.Bundle = parseObjects(t, entry+tcp+"}}") }, "refuse stays istiod allocates addresses only"},
		"health checks":            {"{apiVersion: networking.istio.io/v1, kind: WorkloadEntry, metadata: {name: a, namespace: shop, annotations: {proxy.istio.io/health-checks-enabled: 'true'}}}", nil, "leave stays istiod records"},
		"Argo Rollouts":            {route + ", managedFields: [{manager: rollouts-controller}]}}", nil, "leave stays a rollout controller"},
		"a policy for sidecars":    {strict, nil, "take goes"},
		"a policy for ztunnel":     {strict, withZtunnel, "take stays it also stays in the API server, because ztunnel is configured only from there: set the cluster's dataPlane"},
		"a record with ambient":    {strict, func(c *Cluster) { c.Spec.DataPlane = intent.Mixed }, "take stays it also stays in the API server, because ztunnel is configured only from there"},
		"a route in ambient mode":  {route + "}}", withZtunnel, "take goes"},
		"ExternalDNS":              {route + ", annotations: {external-dns.alpha.kubernetes.io/target: a.example}}}", nil, "take stays it also stays in the API server, where ExternalDNS"},
		"a finalizer":              {route + ", finalizers: [example.com/a]}}", nil, "take stays it also stays in the API server, where the controller"},
		"the parent of some route": {entry + http + "}}\n---\n{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: a, namespace: shop}, spec: {parentRefs: [{group: networking.istio.io, kind: ServiceEntry, name: a}]}}", nil, "take stays it also stays in the API server, where Gateway API routes"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := testCluster()
			if c.change != nil {
				c.change(&cluster)
			}
			item, fate := NewPlan(parseObjects(t, c.objects), cluster)[0], " stays "
			if item.IsXDS {
				fate = " goes "
			}
			if got := string(item.Decision) + fate + item.Reason; !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
