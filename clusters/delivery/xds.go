package delivery

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// withWantedVersions sets the current version of each type, and adds the types that have objects
// but were never sent.
func withWantedVersions(types []response.TypeStatus, summary *snapshot.Summary) []response.TypeStatus {
	for _, t := range resource.XDSTypes {
		wanted, objects := summary.XDSVersion(t.ID)
		if i := indexOfType(types, t.GroupKind()); i >= 0 {
			types[i].Wanted = wanted
		} else if objects > 0 {
			types = append(types, response.TypeStatus{Type: t.GroupKind(), Wanted: wanted})
		}
	}
	slices.SortFunc(types, func(a, b response.TypeStatus) int { return cmp.Compare(a.Type, b.Type) })
	return types
}

func indexOfType(types []response.TypeStatus, name string) int {
	return slices.IndexFunc(types, func(t response.TypeStatus) bool { return t.Type == name })
}

// isLagging reports whether the cluster has not acknowledged the current version of a type.
func isLagging(t response.TypeStatus) bool {
	return t.Wanted != "" && (t.Acknowledged == nil || t.Acknowledged.Version != t.Wanted)
}

// xdsState returns the state of a type's current version, and the message of its rejection. It
// takes an acknowledgment at face value, even that of a relay.
func xdsState(t response.TypeStatus) (response.State, string) {
	switch {
	case !isLagging(t):
		return response.StateInSync, ""
	case t.Rejected != nil && t.Rejected.Version == t.Wanted:
		return response.StateRejected, "the cluster rejected " + t.Type + ": " + t.Rejected.Message
	case t.Sent != nil && t.Sent.Version == t.Wanted:
		return response.StateSent, ""
	}
	return response.StatePending, ""
}
