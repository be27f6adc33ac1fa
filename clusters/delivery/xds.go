package delivery

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A wantedVersion is the current version of a type in a view.
type wantedVersion struct {
	typeName, version string
	isRequired        bool // the type has objects, and the cluster relies on xDS to receive them
}

// wantedKey holds everything that wanted versions depend on.
type wantedKey struct {
	view     snapshot.ViewID
	delivery v1.Delivery
}

// wantedVersions returns the current version of each type. Equivalent clusters share the result.
func (v *observation) wantedVersions(summary *snapshot.Summary) []wantedVersion {
	key := wantedKey{summary.View(), summary.Delivery}
	if v.wanted[key] == nil {
		for _, t := range resource.XDSTypes {
			version, objects := summary.XDSVersion(t.ID)
			v.wanted[key] = append(v.wanted[key], wantedVersion{
				typeName: t.GroupKind(), version: version, isRequired: objects > 0 && summary.Delivery != v1.DeliverBundle,
			})
		}
	}
	return v.wanted[key]
}

// withWantedVersions sets the current version of each type, and adds the required types
// that were never sent.
func withWantedVersions(types []response.TypeStatus, wanted []wantedVersion) []response.TypeStatus {
	for _, w := range wanted {
		if i := indexOfType(types, w.typeName); i >= 0 {
			types[i].Wanted = w.version
		} else if w.isRequired {
			types = append(types, response.TypeStatus{Type: w.typeName, Wanted: w.version})
		}
	}
	slices.SortFunc(types, func(a, b response.TypeStatus) int { return cmp.Compare(a.Type, b.Type) })
	return types
}

// applyLaggingReplicas returns the connections of istiods that are missing a desired version. It also retracts
// the cluster's acknowledgment of that version in xds, because the acknowledgment came from another replica or
// an earlier connection.
func applyLaggingReplicas(xds *response.XDSStatus, wanted []wantedVersion) (lagging []response.ConnectionStatus) {
	for _, c := range xds.Connections {
		if c.Protocol == clusters.AgentProtocol {
			continue
		}
		isBehind := false
		for _, w := range wanted {
			var own *response.VersionAt
			if i := indexOfType(c.Types, w.typeName); i >= 0 {
				own = settledVersion(c.Types[i])
			} else if !w.isRequired {
				continue // this istiod's release may not support the kind
			}
			if own != nil && own.Version == w.version {
				continue
			}
			isBehind = true
			if i := indexOfType(xds.Types, w.typeName); i >= 0 && !isLagging(xds.Types[i]) {
				xds.Types[i].Acknowledged = own
			}
		}
		if isBehind {
			lagging = append(lagging, c)
		}
	}
	return lagging
}

// settledVersion returns the version that one istiod has, or nil if it is unknown. After a change is reverted,
// the istiod's last acknowledgment matches the desired version even though the istiod may still have the
// intermediate version.
func settledVersion(t response.TypeStatus) *response.VersionAt {
	isSameVersion := t.Acknowledged != nil && t.Sent != nil && t.Sent.Version == t.Acknowledged.Version
	if isSameVersion && t.Sent.Revision > t.Acknowledged.Revision {
		return nil
	}
	return t.Acknowledged
}

func indexOfType(types []response.TypeStatus, name string) int {
	return slices.IndexFunc(types, func(t response.TypeStatus) bool { return t.Type == name })
}

// isLagging reports whether the cluster has not acknowledged the current version of a type. A rejection takes
// precedence over an acknowledgment, because the acknowledgment may date from before a restore.
func isLagging(t response.TypeStatus) bool {
	isAcknowledged := t.Acknowledged != nil && t.Acknowledged.Version == t.Wanted
	isRejected := t.Rejected != nil && t.Rejected.Version == t.Wanted
	return t.Wanted != "" && (!isAcknowledged || isRejected)
}

// latestRevisions returns the newest revision that the cluster has acknowledged and the newest revision that it
// was sent, across all types.
func (e *evidence) latestRevisions() (acknowledged, sent intent.Revision) {
	for _, t := range e.xds.Types {
		acknowledged = max(acknowledged, cmp.Or(t.Acknowledged, &response.VersionAt{}).Revision)
		sent = max(sent, cmp.Or(t.Sent, &response.VersionAt{}).Revision)
	}
	return acknowledged, sent
}
