package scaffold

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestAppNames checks that an app isn't named after the Service for one stage of its releases.
func TestAppNames(t *testing.T) {
	const (
		rollout    = "apiVersion: argoproj.io/v1alpha1, kind: Rollout"
		deployment = "apiVersion: apps/v1, kind: Deployment"
	)
	for _, test := range []struct {
		kind, workload string
		services       []string
		want           string
	}{
		{rollout, "api", []string{"api-canary", "api-stable"}, "api"},
		{rollout, "api", []string{"api-active", "api-preview"}, "api"},
		{rollout, "api-rollout", []string{"api-stable"}, "api"},
		{rollout, "api-rollout", []string{"api", "api-canary"}, "api"},
		{deployment, "api", []string{"api-canary", "api-stable"}, "api"}, // a Rollout's workloadRef
		{deployment, "api-canary", []string{"api-canary"}, "api-canary"},
		{deployment, "server", []string{"api-headless"}, "api"},
	} {
		manifests := fmt.Sprintf("{%s, metadata: {name: %s}, spec: {template: {metadata: {labels: {app: a}}}}}\n", test.kind, test.workload)
		for _, name := range test.services {
			manifests += "---\n{apiVersion: v1, kind: Service, metadata: {name: " + name + "}, spec: {selector: {app: a}, ports: [{port: 80}]}}\n"
		}
		group := fleettest.ParseDocuments(t, string(generate(t, manifests, Options{Namespace: "shop"}).Documents))[0]
		apps := group["spec"].(map[string]any)["apps"].(map[string]any)
		if got := slices.Sorted(maps.Keys(apps)); !slices.Equal(got, []string{test.want}) {
			t.Errorf("%+v: the apps are %q", test, got)
		}
	}
}
