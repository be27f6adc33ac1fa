package parse

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
)

func TestSortParentsFirst(t *testing.T) {
	const clusters = "/v2/cluster-providers/edge/clusters"
	var docs []Item
	for _, p := range []intent.Path{group + "/services/b", group, clusters + "/z", group + "/services/a", clusters + "/y"} {
		docs = append(docs, Item{Path: p})
	}
	SortParentsFirst(docs)
	var got []intent.Path
	for _, d := range docs {
		got = append(got, d.Path)
	}
	want := []intent.Path{clusters + "/z", clusters + "/y", group, group + "/services/b", group + "/services/a"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
