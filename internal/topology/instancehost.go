package topology

import (
	"iter"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// ServicesOwningHost yields the services whose global name or per-cluster names include host.
func ServicesOwningHost(s *state.State, host string) iter.Seq[intent.Path] {
	return func(yield func(intent.Path) bool) {
		for p := range s.Lookup(state.ByHost, host) {
			if !yield(p) {
				return
			}
		}
		for p := range s.Lookup(state.ByHost, state.HostOfInstance(host)) {
			if s.Get(p).ServiceSpec().PerClusterNames && !yield(p) {
				return
			}
		}
	}
}
