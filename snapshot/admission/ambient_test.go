package admission

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/state"
)

func TestAmbientRefused(t *testing.T) {
	old := fleettest.Fleet(t, 2).Set()
	for want, spec := range map[string]*intent.ClusterSpec{
		"from the API server only": {DataPlane: intent.Ambient, Delivery: intent.DeliverXDS},
		"need Istio 1.24":          {DataPlane: intent.Mixed, Istio: &intent.IstioInstall{Version: "1.23"}},
	} {
		next, result, _ := old.Apply(state.Command{Kind: state.Transact, Ops: []intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(0), spec)}})
		if _, err := ValidateChanges(old, next, result.Changes, nil); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
