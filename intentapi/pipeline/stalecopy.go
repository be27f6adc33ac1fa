package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// When an object disappears from xDS, istiod falls back to the object's copy in the API server. An agent deletes
// its own copies and reports any others. Without an agent, the hub can't know whether someone has applied a
// bundle, so it warns based on the cluster record. See docs/design/channels.md.

const pruningGuide = "see docs/integrations/istiod.md#remove-copies-from-the-api-server"

// warnOfStaleCopies warns if the write revokes access on clusters where a copy from a bundle would undo that.
func warnOfStaleCopies(ctx context.Context, w *write) ([]warning.Warning, error) {
	if !slices.ContainsFunc(w.clustersOfUnits(), func(list []intent.Path) bool { return slices.ContainsFunc(list, w.mayHaveStaleCopies) }) {
		return nil, nil // this check is much cheaper than comparing the clusters' objects
	}
	effects, err := w.diff.Effects(ctx)
	var lists [][]intent.Path
	for _, e := range effects {
		if slices.ContainsFunc(e.Objects, isUndoneByCopy) {
			lists = append(lists, slices.DeleteFunc(e.Clusters, func(cluster intent.Path) bool { return !w.mayHaveStaleCopies(cluster) }))
		}
	}
	clusters := state.UniteClusters(lists...)
	if len(clusters) == 0 {
		return nil, err
	}
	return []warning.Warning{warning.New(warning.RevocationUndoneByCopies, "", "on "+w.describeClusters(clusters)+": if a bundle was applied, its copies keep allowing the access that this change revokes, "+
		"and the status may not show that: set delivery: xds in the cluster record, and delete the copies; "+pruningGuide)}, nil
}

// mayHaveStaleCopies reports whether the cluster's istiod connects directly to the hub, and its bundle contains
// the same objects.
func (w *write) mayHaveStaleCopies(cluster intent.Path) bool {
	st := w.diff.New
	record := st.Get(cluster)
	if record == nil || record.IsShutOut() || record.ClusterSpec().Delivery != v1.DeliverBoth {
		return false
	}
	// An istiod that has a credential, or that connects to a hub on loopback, doesn't need allowUnauthenticated.
	isExpected := len(record.ClusterSpec().Authorities) > 0 && record.ClusterSpec().AllowUnauthenticated
	return (isExpected || st.AcknowledgedSnapshot(cluster).Version != "") && !st.HasJoinedAgent(cluster)
}

// isUndoneByCopy reports whether c deletes a security policy, or the ServiceEntry that gives access to an
// external service. A copy can't undo an update, because istiod prefers the object from xDS, and a copy of a
// policy without rules allows nothing.
func isUndoneByCopy(c resource.Change) bool {
	if c.New != nil || c.Old.IsEmptyPolicy() {
		return false
	}
	isExternal := func(origin intent.Path) bool { return origin.Kind() == intent.KindExternalService }
	return c.Old.ControlsAccess() || c.Old.Type.ID == resource.ServiceEntry && slices.ContainsFunc(c.Old.Origins, isExternal)
}

// warnOfLeftoverCopies warns if the write removes the Istio objects from the bundle of a cluster that has no
// agent to delete them. Later revocations on that cluster produce no warning.
func warnOfLeftoverCopies(_ context.Context, w *write) ([]warning.Warning, error) {
	var clusters []intent.Path
	for _, c := range w.diff.Changes {
		if c.Path.Kind() != intent.KindCluster || c.Old == nil || c.New == nil || w.diff.New.HasJoinedAgent(c.Path) {
			continue
		}
		if c.Old.ClusterSpec().Delivery != v1.DeliverXDS && c.New.ClusterSpec().Delivery == v1.DeliverXDS {
			clusters = append(clusters, c.Path)
		}
	}
	if len(clusters) == 0 {
		return nil, nil
	}
	slices.Sort(clusters)
	return []warning.Warning{warning.New(warning.LeftoverBundleCopies, "", "on "+w.describeClusters(clusters)+": if an earlier bundle was applied, delete its Istio objects from the API server, "+
		"because they would keep allowing access that you revoke later; "+pruningGuide)}, nil
}
