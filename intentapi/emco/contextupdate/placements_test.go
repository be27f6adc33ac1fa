package contextupdate

import (
	"reflect"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

func TestUpdateKeepsDataPlane(t *testing.T) {
	on := func(cluster string) []intent.ClusterRef {
		return []intent.ClusterRef{{ClusterProvider: "edge", Cluster: cluster}}
	}
	stored := []intent.Placement{{App: "cart", DataPlane: v1.Ambient, Clusters: on("a")}}
	needed := []intent.Placement{{App: "cart", Clusters: on("b")}}
	want := []intent.Placement{{App: "cart", DataPlane: v1.Ambient, Clusters: on("b")}}
	if got := narrowPlacements(state.New(), unitePlacements(stored, needed), needed); !reflect.DeepEqual(got, want) {
		t.Errorf("the placements become %+v, want %+v", got, want)
	}
	if got := narrowPlacements(state.New(), stored, needed); got != nil {
		t.Errorf("narrowing adds the placements %+v", got)
	}
}
