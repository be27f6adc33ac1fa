package state

import (
	"strings"
)

// A service with perClusterNames claims every host of the form X.Y.GLOBAL-NAME, because a cluster with that
// name may join at any time.

// HostOfInstance returns the global name that host would belong to if it were a per-cluster name, or "".
func HostOfInstance(host string) string {
	if labels := strings.SplitN(host, ".", 3); len(labels) == 3 {
		return labels[2]
	}
	return ""
}
