package contextupdate

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

func TestUpdateKeepsDataPlane(t *testing.T) {
	var g group
	g.Spec.Placements = []intent.Placement{{App: "cart", DataPlane: intent.Ambient}}
	if changes := planChange("", g, []intent.Placement{{App: "cart"}}); len(changes) > 0 {
		t.Errorf("the placements become %+v", changes[0].new)
	}
}
