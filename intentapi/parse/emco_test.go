package parse

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/state"
)

const emcoGroup = "projects/p/composite-apps/ca/v1/deployment-intent-groups"

func TestEMCODocuments(t *testing.T) {
	docs := parse(t, strings.Join([]string{
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g/traffic-group-intents}\nmetadata: {name: tg}\n",
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g/traffic-group-intents/tg/inbound-intents/in}\nmetadata: {name: in}\nspec: {app: x, appLabel: a=b, serviceName: s, protocol: TCP, port: \"80\"}\n",
		"version: emco/v2\nresourceContext: {anchor: /v2/cluster-providers/p/clusters}\nmetadata: {name: c}\nfile: kubeconfig\n",
		"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/kv-pairs}\nmetadata: {name: kv}\n" +
			"spec: {kv: [{istioingressgatewayaddress: 192.0.2.1}, {istioIngressGatewayPort: 15443, user: x}]}\n",
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "}\nmetadata: {name: g}\nspec: {namespace: n}\n",
		"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/labels}\nclusterLabel: edge\n",
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g/generic-placement-intents/gpi/app-intents}\nmetadata: {name: a}\nspec: {app: x, intent: {allOf: [{clusterProvider: p, cluster: c}]}}\n",
		"version: emco/v2\nresourceContext: {anchor: projects}\nmetadata: {name: p}\n",
	}, "---\n"))

	const cluster, group = "/v2/cluster-providers/p/clusters/c", "/v2/projects/p/groups/ca~v1~g"
	type write struct {
		Path     intent.Path
		Line     int
		IfAbsent bool
		Part     emco.Part
	}
	var got []write
	var writes []*emco.Write
	for _, d := range docs.Items {
		if d.Violations != nil || d.IsPart != (d.EMCO.Part != emco.Part{}) {
			t.Fatalf("%s: violations %v, is a part: %t", d.Place, d.Violations, d.IsPart)
		}
		got, writes = append(got, write{d.Path, d.Place.DocumentStart().Line, d.IfAbsent, d.EMCO.Part}), append(writes, d.EMCO)
	}
	if diff := cmp.Diff([]write{
		{Path: cluster, Line: 10, IfAbsent: true},
		{Path: group, Line: 20},
		{Path: group + "/traffic-groups/tg", Line: 1},
		{Path: group + "/services/tg~in", Line: 5},
		{Path: cluster, Line: 15, Part: emco.Part{Collection: emco.KeyValues, Owner: cluster}},
		{Path: cluster, Line: 25, Part: emco.Part{Collection: emco.Labels, Owner: cluster, Name: "edge"}},
		{Path: group, Line: 29, Part: emco.Part{Collection: emco.AppIntents, Owner: group, Above: "gpi", Name: "a"}},
	}, got); diff != "" {
		t.Fatal(diff)
	}

	ops, _, err := emco.Resolve(state.New(), writes)
	if err != nil {
		t.Fatal(err)
	}
	service, record, placements := ops[3].Object.ServiceSpec(), ops[5].Object, ops[6].Object.GroupSpec().Placements
	gateway := record.ClusterSpec().Gateways[0]
	const want = "port 80; cluster.local map[edge:] [192.0.2.1] 15443; app x"
	if got := fmt.Sprintf("port %d; %s %v %v %d; app %s", service.Ports[0].Port, record.ClusterSpec().TrustDomain, record.Metadata.Labels, gateway.Addresses, gateway.Ports.TLS, placements[0].App); got != want {
		t.Errorf("the objects have %q, want %q", got, want)
	}
}

func TestSkippedEMCODocuments(t *testing.T) {
	const kv = "none of its keys describes an Istio gateway"
	for name, c := range map[string]struct{ anchor, rest, subject, reason string }{
		"controller":     {"controllers", "metadata: {name: rsync}\nspec: {host: h, port: 9031}", "controllers rsync", "Meshwright is itself the traffic controller, and does not call EMCO's controllers"},
		"sub-controller": {"dtc-controllers", "metadata: {name: its}\nspec: {host: h, port: 9048, type: action, priority: 1}", "dtc-controllers its", "Meshwright is itself the traffic controller, and does not call EMCO's controllers"},
		"instantiate":    {emcoGroup + "/g/instantiate", "", emcoGroup + "/g/instantiate", "Meshwright does not install apps, and traffic intents take effect as soon as they are written"},
		"unknown":        {"projects/p/unknown", "metadata: {name: u}", "projects/p/unknown u", "Meshwright does not support this resource"},
		"SD-WAN":         {emcoGroup + "/g/traffic-group-intents/tg/inbound-intents", "metadata: {name: in}\nspec: {app: a, edgeCNF: sdewan}", emcoGroup + "/g/traffic-group-intents/tg/inbound-intents in", "its calls go through an SD-WAN (edgeCNF sdewan), which Meshwright does not configure"},
		"kv-pairs":       {"cluster-providers/p/clusters/c/kv-pairs", "metadata: {name: db}\nspec: {kv: [{user: x}]}", "cluster-providers/p/clusters/c/kv-pairs db", kv},
	} {
		t.Run(name, func(t *testing.T) {
			docs := parse(t, "version: emco/v2\nresourceContext:\n  anchor: "+c.anchor+"\n"+c.rest+"\n")
			if len(docs.Items) != 0 || len(docs.Skipped) != 1 {
				t.Fatalf("%d objects, %d skipped", len(docs.Items), len(docs.Skipped))
			}
			got := docs.Skipped[0]
			if diff := cmp.Diff([]string{"in.yaml:1 (document 1)", c.subject, c.reason}, []string{got.Place.String(), got.Subject, got.Reason}); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestInvalidEMCODocuments(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"version":        {"version: emco/v3\nresourceContext: {anchor: projects}\n", "version is emco/v3"},
		"no anchor":      {"version: emco/v2\nresourceContext: {}\n", "resourceContext.anchor is required"},
		"bad name":       {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters}\nmetadata: {name: -}\n", "path segment {cluster}"},
		"no name":        {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters}\n", "is a collection, so metadata.name must name the object"},
		"number as name": {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters}\nmetadata: {name: 5}\n", "metadata.name must be a string, got 5"},
		"other name":     {"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g}\nmetadata: {name: h}\n", `metadata.name is "h", but the name in the anchor is "g"`},
		"metadata":       {"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g}\nmetadata: [a]\n", "metadata must be an object"},
		"bad provider":   {"version: emco/v2\nresourceContext: {anchor: cluster-providers/-/clusters}\nmetadata: {name: c}\n", "path segment {provider}"},
		"kv no list":     {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/kv-pairs}\nspec: {kv: 1}\n", "spec.kv must be a list"},
		"kv no pair":     {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/kv-pairs}\nspec: {kv: [1]}\n", "spec.kv[0] must be a pair"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := parseText(c.text, TenantLimits)
			if got := describe(err); !strings.Contains(got, c.want) {
				t.Errorf("got %v, want %q", got, c.want)
			}
		})
	}
}
