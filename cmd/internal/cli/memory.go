package cli

import "github.com/KimMachineGun/automemlimit/memlimit"

// LimitMemory sets Go's soft memory limit to 90% of the container's limit, unless GOMEMLIMIT is set. The process then
// collects garbage more often, instead of being killed.
func LimitMemory() {
	_, _ = memlimit.Set() // it fails where there are no cgroups, and so no limit
}
