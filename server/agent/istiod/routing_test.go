package istiod

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/snapshot/resource"
)

func TestParseRoutingObject(t *testing.T) {
	const toWeb = "route: [{destination: {host: web}}]"
	const forWeb = "hosts: [web], destinations: [web]"
	for text, summary := range map[string]string{
		"VirtualService hosts: [web], http: [{" + toWeb + "}]":                                          forWeb,
		"VirtualService hosts: [web], http: [{match: [{uri: {prefix: /}}], " + toWeb + "}]":             forWeb,
		"VirtualService hosts: [web.shop.svc.cluster.local], tcp: [{" + toWeb + "}]":                    "hosts: [web.shop.svc.cluster.local], destinations: [web]",
		"VirtualService hosts: [web], http: [{timeout: 1s, " + toWeb + "}]":                             forWeb + ", hasPolicy: true",
		"VirtualService hosts: [web], http: [{route: [{destination: {host: web, subset: v1}}]}]":        forWeb + ", hasPolicy: true",
		"VirtualService hosts: [web], http: [{match: [{uri: {prefix: /api}}], " + toWeb + "}]":          forWeb + ", hasPolicy: true, diverts: true",
		"VirtualService hosts: [web], http: [{rewrite: {uri: /v2}, " + toWeb + "}]":                     forWeb + ", hasPolicy: true, diverts: true",
		"VirtualService hosts: [web], http: [{redirect: {uri: /v2}}]":                                   "hosts: [web], hasPolicy: true, diverts: true",
		"VirtualService hosts: [old], exportTo: [b, a], http: [{" + toWeb + "}]":                        "hosts: [old], exportTo: [a, b], destinations: [web], hasPolicy: true, diverts: true",
		"VirtualService hosts: [web], gateways: [own, edge/shared], http: [{" + toWeb + "}]":            "gateways: [shop/own, edge/shared], destinations: [web]",
		"DestinationRule host: web, subsets: [{name: v1}]":                                              "hosts: [web], hasSubsets: true",
		"DestinationRule host: web, trafficPolicy: {tls: {mode: DISABLE}}":                              "hosts: [web], tls: [{mode: DISABLE}]",
		"DestinationRule host: web, trafficPolicy: {portLevelSettings: [{port: {number: 9}, tls: {}}]}": "hosts: [web], tls: [{}, {port: 9, mode: DISABLE}]",
		"DestinationRule host: web, trafficPolicy: {loadBalancer: {simple: RANDOM}, futureField: 1}":    "hosts: [web], tls: [{}], hasPolicy: true",
		"DestinationRule host: web, workloadSelector: {matchLabels: {app: a}}":                          "hosts: [web], hasSelector: true, selector: {app: a}",
		"Gateway servers: [{port: {number: 9}, tls: {mode: AUTO_PASSTHROUGH}, hosts: ['*.local', a]}]":  "hosts: ['*.local'], tls: [{port: 9, mode: AUTO_PASSTHROUGH}]",
		"Gateway servers: [{port: {number: 9}, tls: {mode: PASSTHROUGH}, hosts: ['*']}]":                "",
		"Sidecar egress: [{hosts: [./a]}, {hosts: [other/b]}]":                                          "hosts: [./a, other/b]",
		"Sidecar outboundTrafficPolicy: {mode: REGISTRY_ONLY}":                                          "hosts: ['*/*']",
	} {
		kind, spec, _ := strings.Cut(text, " ")
		var o Object
		var want RoutingObject
		if err := yaml.Unmarshal([]byte("{metadata: {namespace: shop, name: own}, spec: {"+spec+"}}"), &o); err != nil {
			t.Fatal(err)
		}
		if err := yaml.UnmarshalStrict([]byte("{kind: "+kind+", namespace: shop, name: own, "+summary+"}"), &want); err != nil {
			t.Fatal(err)
		}

		objectType, _ := resource.TypeByGroupKind("networking.istio.io", kind)
		got, _ := parseRoutingObject(nil, objectType, &o, false)
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", text, diff)
		}
	}
}
