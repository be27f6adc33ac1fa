package state

import (
	"iter"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// A service with perClusterNames claims every host of the form X.Y.GLOBAL-NAME, because a cluster with that
// name may join at any time.

// hostOfInstance returns the global name that host would belong to if it were a per-cluster name, or "".
func hostOfInstance(host string) string {
	if labels := strings.SplitN(host, ".", 3); len(labels) == 3 {
		return labels[2]
	}
	return ""
}

// ServicesOwningHost yields the services whose global name or per-cluster names include host.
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
