package document

import (
	"testing"
)

// TestOtherNamesLeadToFields checks that the table names no field that has been renamed or removed.
func TestOtherNamesLeadToFields(t *testing.T) {
	for other, names := range otherNames {
		for _, name := range names {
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
