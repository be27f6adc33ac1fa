package warning

import "slices"

// retired lists the names of deleted warnings. Users' accept files may still contain them, so a retired name must never
// be given to another warning.
var retired = []Name{
	"AllAddressesAllowed",
	"AmbientSelectorBypassed",
	"AppUnused",
	"CanaryReplaced",
	"FailureAccepted",
	"NamespaceDefaulted",
	"NoAllowRules",
	"NoOutsideClients",
	"OtherPortsUnreachable",
	"PolicyNearLimit",
	"PolicyRenamed",
	"RolloutNotNeeded",
	"RouteShadowsOther",
	"SecretAccessRequired",
	"ServiceRemoved",
	"WaveExtended",
	"WaypointAlphaRoutes",
}

// IsRetired reports whether n is the name of a warning that only earlier releases report.
func (n Name) IsRetired() bool { return slices.Contains(retired, n) }
