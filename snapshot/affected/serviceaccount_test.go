package affected

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// A label can move an app into the trust domain of a client whose service account it shares.
func TestClusterEditChangesIdentities(t *testing.T) {
	const service = "/v2/projects/p/groups/g/services/api"
	for name, test := range map[string]struct {
		metadata, spec string
		want           bool
	}{
		"a label":        {"labels: {tier: shop}", "trustDomain: a.example", true},
		"a trust domain": {"", "trustDomain: b.example", true},
		"a description":  {"description: moved", "trustDomain: a.example", false},
	} {
		m := fleettest.NewMemoryStore()
		m.MustApply(t, slices.Concat(fleettest.ParseWrites(t, fleettest.FormatDocument("Cluster", "name: a", "trustDomain: a.example")+
			fleettest.FormatDocument("Group", "name: g, project: p", "apps: {job: {serviceAccount: web}}",
				"placements: [{apps: [api, web], clusters: [a]}, {apps: [job], selector: {tier: shop}}]")+
			fleettest.FormatDocument("Service", "name: api, project: p, group: g", "labels: {app: api}, port: 80, clients: [web]"))...)...)

		_, next, changes := m.MustChange(t, fleettest.ParseWrites(t, fleettest.FormatDocument("Cluster", "name: a, "+test.metadata, test.spec))[0]...)
		if got := slices.Contains(UnitsSharingAccounts(next, changes), service); got != test.want {
			t.Errorf("%s: the service is listed: %t, want %t", name, got, test.want)
		}
	}
}
