package state

import (
	"iter"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// A service with perClusterNames claims every host that has two labels before its global name, because
// a cluster of that name may join at any time.

// hostOfInstance returns the global name of which a host would be a per-cluster name, or "".
func hostOfInstance(host string) string {
	if labels := strings.SplitN(host, ".", 3); len(labels) == 3 {
		return labels[2]
	}
	return ""
}

// ServicesOwningHost yields the services that have a host as their global name, or among their per-cluster names.
func (s *State) ServicesOwningHost(host string) iter.Seq[intent.Path] {
	return func(yield func(intent.Path) bool) {
		for p := range s.Lookup(ByHost, host) {
			if !yield(p) {
				return
			}
		}
		for p := range s.Lookup(ByHost, hostOfInstance(host)) {
			if s.Get(p).ServiceSpec().PerClusterNames && !yield(p) {
				return
			}
		}
	}
}
