package documents

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const emcoGroup = "projects/p/composite-apps/ca/v1/deployment-intent-groups"

func TestEMCODocuments(t *testing.T) {
	docs := parse(t, strings.Join([]string{
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g/traffic-group-intents}\nmetadata: {name: tg}\n",
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g/traffic-group-intents/tg/inbound-intents/in}\nmetadata: {name: in}\nspec: {port: \"80\"}\n",
		"version: emco/v2\nresourceContext: {anchor: /v2/cluster-providers/p/clusters}\nmetadata: {name: c}\nfile: kubeconfig\n",
		"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/kv-pairs}\nmetadata: {name: kv}\n" +
			"spec: {kv: [{istioingressgatewayaddress: 192.0.2.1}, {istioIngressGatewayPort: 15443, user: x}]}\n",
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "}\nmetadata: {name: g}\nspec: {namespace: n}\n",
		"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/labels}\nclusterLabel: edge\n",
		"version: emco/v2\nresourceContext: {anchor: " + emcoGroup + "/g/generic-placement-intents/gpi/app-intents}\nmetadata: {name: a}\nspec: {app: x}\n",
		"version: emco/v2\nresourceContext: {anchor: projects}\nmetadata: {name: p}\n",
	}, "---\n"))
	want := []plainDocument{
		{CreateIfAbsent, "/v2/cluster-providers/p/clusters/c", `{"metadata":{"name":"c"},"spec":{"trustDomain":"cluster.local"}}`, "in.yaml:10 (document 3)"},
		{Put, group, `{"metadata":{"name":"g"},"spec":{"namespace":"n"}}`, "in.yaml:20 (document 5)"},
		{Put, group + "/traffic-group-intents/tg", `{"metadata":{"name":"tg"},"spec":{}}`, "in.yaml:1 (document 1)"},
		{Put, group + "/traffic-group-intents/tg/inbound-intents/in", `{"metadata":{"name":"in"},"spec":{"port":"80"}}`, "in.yaml:5 (document 2)"},
		{PostPart, "/v2/cluster-providers/p/clusters/c", `{"metadata":{"name":"kv"},"spec":{"kv":[{"istioIngressGatewayAddress":"192.0.2.1"},{"istioIngressGatewayPort":"15443"}]}}`, "in.yaml:15 (document 4)"},
		{PutPart, "/v2/cluster-providers/p/clusters/c", `{"clusterLabel":"edge"}`, "in.yaml:25 (document 6)"},
		{PutPart, group, `{"metadata":{"name":"a"},"spec":{"app":"x"}}`, "in.yaml:29 (document 7)"},
	}
	if diff := cmp.Diff(want, withoutYAML(docs.Objects)); diff != "" {
		t.Error(diff)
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
			if len(docs.Objects) != 0 || len(docs.Skipped) != 1 {
				t.Fatalf("%d objects, %d skipped", len(docs.Objects), len(docs.Skipped))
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
		"version":      {"version: emco/v3\nresourceContext: {anchor: projects}\n", "version is emco/v3"},
		"no anchor":    {"version: emco/v2\nresourceContext: {}\n", "resourceContext.anchor is required"},
		"bad name":     {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters}\nmetadata: {name: -}\n", "path segment {cluster}"},
		"bad provider": {"version: emco/v2\nresourceContext: {anchor: cluster-providers/-/clusters}\nmetadata: {name: c}\n", "path segment {provider}"},
		"kv no list":   {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/kv-pairs}\nspec: {kv: 1}\n", "spec.kv must be a list"},
		"kv no pair":   {"version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/kv-pairs}\nspec: {kv: [1]}\n", "spec.kv[0] must be a pair"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := parseText(c.text, TenantLimits)
			if got := describe(err); !strings.Contains(got, c.want) {
				t.Errorf("got %v, want %q", got, c.want)
			}
		})
	}
}
