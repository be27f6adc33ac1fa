package document

import (
	"maps"
	"slices"
	"testing"
)

// TestOtherNamesLeadToFields checks that the tables name no field that has been renamed or removed.
func TestOtherNamesLeadToFields(t *testing.T) {
	for _, other := range slices.AppendSeq(slices.Collect(maps.Keys(otherNames)), maps.Keys(istioNames)) {
		for _, name := range (guess{name: other}).synonyms() {
			var found []suggestion
			for _, form := range Forms {
				found = append(found, findFields(form.Type, nil, []string{name})...)
			}
			if len(found) == 0 {
				t.Errorf("%s leads to %s, which no document has", other, name)
			}
		}
	}
}
