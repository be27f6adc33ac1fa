package lint

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

func TestEncodedPaths(t *testing.T) {
	for _, c := range []struct {
		plane         intent.DataPlane
		normalization string
		action        intent.Action
		path, want    string
	}{
		{intent.Sidecar, "", intent.Deny, "/admin", ""},
		{intent.Sidecar, "NONE", intent.Allow, "/items/*", ""},
		{intent.Ambient, "", intent.Deny, "/admin", ""},
		{intent.Ambient, "", intent.Allow, "/items/*", ""},
		{intent.Ambient, "DECODE_AND_MERGE_SLASHES", intent.Deny, "/admin", ""},
		{intent.Ambient, "DEFAULT", intent.Deny, "/admin", "calls to /%2Fadmin are not denied"},
		{intent.Ambient, "MERGE_SLASHES", intent.Deny, "/items/private/*", "calls to /%2Fitems/private are not denied"},
		{intent.Ambient, "MERGE_SLASHES", intent.Allow, "/items/*", "calls such as /items/..%2Fadmin are allowed"},
		{intent.Ambient, "BASE", intent.Allow, "/items/{*}", "calls such as /items/..%2Fadmin are allowed"},
		{intent.Ambient, "BASE", intent.Allow, "/items", ""},
		{intent.Ambient, "BASE", intent.Deny, "/*", ""},
	} {
		m, cluster := fleettest.Fleet(t, 2), fleettest.ClusterSpec(0)
		cluster.DataPlane, cluster.Delivery = c.plane, intent.DeliverBundle
		cluster.Istio = &intent.IstioInstall{PathNormalization: c.normalization}
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), cluster))
		point := &intent.AccessPointSpec{Action: c.action, URL: []string{c.path}, Access: []string{"PUT"}}
		warnings, err := validateWrite(t, m, nil, fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c/access-points/paths", point))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(warnings, "\n")
		if strings.Contains(got, "does not decode slashes on c0") != (c.want != "") || !strings.Contains(got, c.want) {
			t.Errorf("%s %s with pathNormalization %q: the warnings are %q, want %q", c.action, c.path, c.normalization, got, c.want)
		}
	}
}
