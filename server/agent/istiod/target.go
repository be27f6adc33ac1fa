package istiod

import (
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A Target is the configuration that the istiods should have.
type Target struct {
	Snapshot *snapshot.Snapshot
	// Bundle is the version of the objects that the agent has last applied to the API server.
	Bundle string
	// IsApplied is true if Bundle belongs to Snapshot, and all of its objects were applied.
	IsApplied bool
	// MayLag is true if the API server was unavailable a moment ago, so that the istiods' watches may not have
	// resumed yet.
	MayLag bool
	// Connections changes whenever an istiod connects to the agent or acknowledges Snapshot, which makes the
	// findings from before obsolete.
	Connections string
}

// IsFromAPIServer reports whether the istiods are expected to have read all objects from the API server.
func (t Target) IsFromAPIServer() bool {
	return t.IsApplied && t.Snapshot.Delivery == v1.DeliverBundle
}

// types returns the types whose resources the istiods must have. With delivery: bundle, they
// need none until the agent has applied the bundle.
func (t Target) types() []*resource.Type {
	if t.Snapshot.Delivery == v1.DeliverBundle && !t.IsApplied {
		return nil
	}
	return resource.XDSTypes
}
