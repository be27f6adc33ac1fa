package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestFirstHour tries what a newcomer tries after the README, and checks that each answer shows the way on.
func TestFirstHour(t *testing.T) {
	t.Parallel()
	h, fleet := startHub(t), testfile.Read(t, "../../deploy/example/fleet.yaml")
	h.mustRun(fleet, "apply", "-f", "-")

	staging := strings.NewReplacer("prod", "staging", "shop-", "stage-", "127.0.0.", "127.0.1.", ".10]", ".20]").Replace(fleet)
	const client = "/v2/projects/shop/groups/prod/services/catalog/clients/frontend"
	for _, c := range []struct{ method, path, body, want string }{
		{"GET", "/v2", "", "begin with GET /v2/status or POST /v2/apply"},
		{"GET", "/v2/status?revision=1", "", "which accepts minRevision, consistency"},
		{"PUT", "/v2/clusters/plant", `{"metadata": {"labels": {"site": "plant"}}}`, `"effect":"created"`},
		{"PUT", client, `{"allow": [{"name": "a", "paths": null}]}`, `"has no value: write a list"`},
		{"POST", "/v2/apply", staging, `"field":"spec","message":"host \"catalog.shop.mesh.internal\" is claimed`},
		{"POST", "/v2/apply", staging, "for another environment, use another namespace"},
		{"POST", "/v2/apply?dryRun=true", strings.Replace(staging, "  port: 8080", "  globalName: catalog.staging\n  port: 8080", 1), "IdentitiesShared"},
		{"POST", "/v2/apply?dryRun=true", strings.Replace(staging, "namespace: shop", "namespace: staging", 1), `"effect":"created"`},
	} {
		if r := process.MustSend(t, http.DefaultClient, c.method, h.url()+c.path, c.body, "Content-Type: application/yaml"); !strings.Contains(r.Body, c.want) {
			t.Errorf("%s %s: got %s, want %s", c.method, c.path, r.Body, c.want)
		}
	}

	apps := "  apps:\n"
	for _, name := range strings.Fields("basket billing loyalty printer scale till") {
		apps += "    " + name + ": {labels: {app: " + name + "}}\n"
	}
	edited := strings.NewReplacer("  apps:\n", apps, "[frontend]", "[frontend, basket, billing, loyalty, printer, scale, till]").Replace(fleet)
	h.mustRun(edited, "apply", "-f", "-")
	h.mustRun(strings.Replace(edited, "clusters: [shop-2]", "clusters: [shop-1, shop-2]", 1), "apply", "-f", "-")
	if out := h.run("", "why", "frontend").Stdout; !strings.Contains(out, "This covers 1 of the app's 2 clusters.") {
		t.Errorf("why without a service prints %q", out)
	}
	for line := range strings.Lines(h.mustRun("", "history")) {
		if width := len([]rune(line)); width > 140 {
			t.Errorf("a row of the history has %d columns:\n%s", width, line)
		}
	}
	for command, want := range map[string]string{
		"get cluster shop-1 -o name": "cluster/shop-1\n",
		"history group prod":         ", see -o wide)",
		"history group prod -o wide": "spec.apps.till.labels.app - → till",
		"history --limit 1":          " spec.placements changed ",
		"__complete why fro":         "frontend\n",
		"__complete help tasks/wh":   "tasks/why\n",
		"__complete help admin iss":  "issue\n",
	} {
		if got := h.mustRun("", strings.Fields(command)...); !strings.Contains(got, want) {
			t.Errorf("%s prints %q, want %q", command, got, want)
		}
	}
}
