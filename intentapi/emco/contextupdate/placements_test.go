package contextupdate

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

func TestUpdateKeepsDataPlane(t *testing.T) {
	stored := &intent.GroupSpec{Placements: []intent.Placement{{App: "cart", DataPlane: intent.Ambient}}}
	app := &appContext{placements: []intent.Placement{{App: "cart"}}}
	if got, err := app.desiredPlacements(nil, "", stored); err != nil || !samePlacements(got, stored.Placements) {
		t.Errorf("the placements become %+v, error %v", got, err)
	}
}
