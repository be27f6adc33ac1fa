package intent

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

func TestLeaseValidate(t *testing.T) {
	for _, l := range []Lease{{Name: "deploy", Holder: "pod-1", Duration: "1s"}, {Name: "a", Holder: "spiffe://x/y", Duration: "24h"}} {
		if err := l.Validate(); err != nil {
			t.Errorf("%+v: %v", l, err)
		}
	}
	err := Lease{Name: "a b", Holder: strings.Repeat("x", 1025), Duration: "999ms"}.Validate()
	want := &Error{Kind: Invalid, Detail: "the lease is invalid", Violations: []field.Violation{
		{Field: "/name", Message: `"a b" must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'`},
		{Field: "/holder", Message: "must be at most 1024 bytes, but is 1025"},
		{Field: "/duration", Message: `"999ms" is not a duration from 1s to 24h`},
	}}
	if diff := cmp.Diff(error(want), err); diff != "" {
		t.Errorf("violations (-want +got):\n%s", diff)
	}
}
