package rules

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestGrantsOfExposure checks which changes to a service's exposure may give access.
func TestGrantsOfExposure(t *testing.T) {
	hosts := func(names ...string) v1.ServiceSpec { return v1.ServiceSpec{Expose: &v1.Expose{Hosts: names}} }
	limited := func(s v1.ServiceSpec) v1.ServiceSpec {
		s.OutsideCallers = v1.OutsideCIDRs
		return s
	}
	for name, test := range map[string]struct {
		before, after v1.ServiceSpec
		want          bool
	}{
		"a second host":                        {hosts("a"), hosts("a", "b"), true},
		"without the second host":              {hosts("a", "b"), hosts("a"), false},
		"another order":                        {hosts("a", "b"), hosts("b", "a"), false},
		"the global name":                      {hosts("a"), hosts(), true},
		"no exposure":                          {hosts("a"), v1.ServiceSpec{}, false},
		"a limit":                              {hosts("a"), limited(hosts("a")), false},
		"no limit":                             {limited(hosts("a")), hosts("a"), true},
		"no limit for another document's host": {limited(v1.ServiceSpec{}), v1.ServiceSpec{}, true},
	} {
		before, after := &intent.Object{Path: serviceOp("x").Path, Spec: &test.before}, &intent.Object{Path: serviceOp("x").Path, Spec: &test.after}
		if got := !isSubset(grantsOf(after), grantsOf(before)); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
