package intentcmd

import (
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

func TestDescribeField(t *testing.T) {
	till := func(rest ...string) []string { return append([]string{"spec", "clients", "till"}, rest...) }
	for want, c := range map[string]response.FieldChange{
		"spec.port 80 → 81":                         {Field: []string{"spec", "port"}, Effect: response.FieldChanged, Before: 80, After: 81},
		"spec.clients reordered":                    {Field: []string{"spec", "clients"}, Effect: response.ListReordered},
		"spec.clients.till added":                   {Field: till(), Effect: response.EntryAdded},
		`spec.clients.till.allow "POST /b" removed`: {Field: till("allow", "POST /b"), Effect: response.EntryRemoved},
		`spec.clients.till.allow - → ["GET /a"]`:    {Field: till("allow"), Effect: response.FieldSet, After: []any{"GET /a"}},
		"spec.clients.till.allow [] → -":            {Field: till("allow"), Effect: response.FieldUnset, Before: []any{}},
	} {
		if got := describeField(c); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
