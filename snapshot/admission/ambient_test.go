package admission

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

func TestAmbientRefused(t *testing.T) {
	for want, spec := range map[string]*intent.ClusterSpec{
		"from the API server only": {DataPlane: intent.Ambient, Delivery: intent.DeliverXDS},
		"need Istio 1.24":          {DataPlane: intent.Mixed, Istio: &intent.IstioInstall{Version: "1.23"}},
	} {
		if _, err := validateWrite(t, fleettest.Fleet(t, 2), nil, fleettest.PutOp(t, fleettest.ClusterPath(0), spec)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
