package cli

import (
	"os"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// LimitMemory sets Go's soft memory limit to 90% of the container's limit, unless GOMEMLIMIT is set. The process then
// collects garbage more often, instead of being killed.
func LimitMemory() {
	_, _ = memlimit.Set() // it fails where there are no cgroups, and so no limit
}

// SetGCPercent sets how much the heap grows between collections, unless the user has set GOGC.
func SetGCPercent(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
