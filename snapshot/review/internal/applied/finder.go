package applied

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// A Finder finds the objects that apply to pods in one State, and remembers them.
type Finder struct {
	State  *state.State
	CanSee func(cluster intent.Path, intents ...intent.Path) bool

	raw           map[rawKey][]resource.Config
	policies      map[PodsKey][]admit.Object
	policyIndexes map[PodsKey]*policyIndex
	generated     map[*intent.Object]servicePolicies
	networks      map[PodsKey]admit.Network
}

// NewFinder returns a finder that hides the names of the raw objects for which canSee is false.
func NewFinder(st *state.State, canSee func(intent.Path, ...intent.Path) bool) *Finder {
	return &Finder{
		State:         st,
		CanSee:        canSee,
		raw:           map[rawKey][]resource.Config{},
		policies:      map[PodsKey][]admit.Object{},
		policyIndexes: map[PodsKey]*policyIndex{},
		generated:     map[*intent.Object]servicePolicies{},
		networks:      map[PodsKey]admit.Network{},
	}
}
