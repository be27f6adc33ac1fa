package lint

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestSharedAccountWarning(t *testing.T) {
	m, group := fleettest.Clusters(t, 1), fleettest.GroupSpec("shop", 0, 0)
	group.Placements = append(group.Placements, intent.Placement{App: "carts", Clusters: fleettest.ClusterRefs(0)})
	group.ServiceAccounts = map[string]string{"server": "server", "carts": "client", "unplaced": "client"}
	m.MustApply(t, fleettest.GroupOps(t, 0, group)...)
	expectWarnings(t, m, fleettest.ServiceOps(t, 0, 0)[:2],
		"the client shares service account shop/client with other apps (carts), so those apps can make the same calls: use a dedicated service account for app client")
	expectWarnings(t, m, []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/carts", &intent.ClientSpec{App: "carts", Labels: map[string]string{"app": "carts"}})})
}
