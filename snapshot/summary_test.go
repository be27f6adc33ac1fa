package snapshot

import (
	"testing"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestKeptVersionsAreLimited requests many combinations of kinds, as a hostile installer could.
func TestKeptVersionsAreLimited(t *testing.T) {
	s := &Summary{viewSummary: &viewSummary{}}
	for mask := range resource.TypeMask(1000) {
		s.Version(func(t *resource.Type) bool { return mask.Has(t.ID) })
	}
	kept := 0
	for range s.versions.Range {
		kept++
	}
	if kept != maxKeptVersions {
		t.Errorf("the summary keeps %d versions, want %d", kept, maxKeptVersions)
	}
}
