package diagram

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
)

func TestColumns(t *testing.T) {
	g := &response.Traffic{
		Nodes: []response.TrafficNode{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "d"}},
		Calls: []response.Call{{From: "a", To: "d"}, {From: "b", To: "c"}, {From: "c", To: "b"}, {From: "d", To: "d"}},
	}
	if diff := cmp.Diff([][]string{{"a", "b"}, {"d", "c"}}, Columns(g)); diff != "" {
		t.Errorf("callers are left of their services, and no arrows cross (-want +got):\n%s", diff)
	}
	if got := Columns(&response.Traffic{Nodes: make([]response.TrafficNode, maxNodes+1)}); got != nil {
		t.Errorf("a graph that is too large has the columns %v", got)
	}
}
