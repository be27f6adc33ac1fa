package rules

import (
	"maps"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestAddressesDoNotDependOnOrder(t *testing.T) {
	addresses := func(names ...string) map[string]v1.VIP {
		s := seededState(t)
		for _, name := range names {
			s = mustApply(t, s, transaction(serviceOp(name)))
		}
		return maps.Collect(vipsOf(s).Scan)
	}
	if one, two := addresses("a", "b", "c"), addresses("c", "a", "b"); len(one) != 3 || !maps.Equal(one, two) {
		t.Errorf("two stores have the addresses %v and %v", one, two)
	}
}
