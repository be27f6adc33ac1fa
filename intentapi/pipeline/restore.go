package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// warnOfNewTimeline explains what follows from restoring the backup of another store. This store can't know which
// writes followed the backup, so the warnings list the kinds of write that matter for security.
func warnOfNewTimeline(_ context.Context, w *write) ([]warning.Warning, error) {
	if w.decision.Outcome.Fork == nil {
		return nil, nil
	}
	return []warning.Warning{
		warning.New(warning.RestoreLosesWrites, "",
			"the backup's last write was at "+w.command.Backup.Time().UTC().Format(time.RFC3339)+", and later decisions are lost: "+
				"quarantines, retirements, revoked agents and tokens, removed role bindings, removed clients, and CA rotations. "+
				"Repeat them now, starting with the quarantines: until then, a stolen cluster can connect and obtain a mesh CA"),
		warning.New(warning.TrustDomainChanged, "",
			"a cluster whose trust domain changed after the backup has its earlier trust domain again, and other clusters will refuse its calls: "+
				"repeat that change, for example by quarantining the cluster and releasing it with --new-trust-domain"),
		warning.New(warning.UpdatesPaused, "",
			"an agent that received changes after the backup was taken keeps those changes and pauses updates, until you write the changes again or run `meshwright cluster resume`; for an installer, run `meshwright bundle install --once --accept-new-source` instead"),
	}, nil
}

// warnOfRestoredClusters names the clusters whose trust domain a restore changes, and the clusters that it keeps
// although they are not in the backup.
func warnOfRestoredClusters(_ context.Context, w *write) (out []warning.Warning, _ error) {
	if w.command.Kind != rules.Restore {
		return nil, nil
	}
	var changed, kept []intent.Path
	for o := range w.diff.New.List(intent.KindCluster, "") {
		if o.IsShutOut() {
			continue
		}
		if w.command.Backup.Get(o.Path) == nil {
			kept = append(kept, o.Path)
		} else if changesTrustDomain(w.diff.Old.Get(o.Path), o) {
			changed = append(changed, o.Path)
		}
	}
	if len(changed) > 0 {
		out = append(out, warning.New(warning.TrustDomainChanged, "",
			"the restore changes the trust domain of "+topology.DescribeClusters(w.diff.New, changed)+
				", so other clusters refuse pods that were started with the newer trust domain: if there are any, set trustDomain in the cluster record again"))
	}
	if len(kept) > 0 {
		out = append(out, warning.New(warning.RestoreKeepsClusters, "",
			"the restore keeps the clusters that were registered after the backup: "+topology.DescribeClusters(w.diff.New, kept)))
	}
	return out, nil
}

// changesTrustDomain reports whether old and next are versions of a cluster record with different trust domains.
// old may be nil.
func changesTrustDomain(old, next *intent.Object) bool {
	isCluster := old != nil && old.Kind() == intent.KindCluster
	return isCluster && old.ClusterSpec().TrustDomain != next.ClusterSpec().TrustDomain
}

// maxUndoneWrites limits the number of objects that guardLosses lists for a restore.
const maxUndoneWrites = 50

// undoneWrites returns a message for each user object that a restore deletes, reverts or recreates. Creating an
// object in an unrelated store does not undo anything, so it is not listed.
func undoneWrites(d *diff.Diff, backup *state.State) (out []string) {
	isRelated := d.Old.Timeline().IsRelated(backup.Timeline())
	for _, c := range d.Changes {
		switch {
		case c.Path.Kind() == intent.KindRollout && state.IsActiveRollout(c.Old) && !state.IsActiveRollout(c.New):
			out = append(out, "rollout "+c.Path.Name()+" would be canceled")
		case !slices.Contains(intent.Kinds, c.Path.Kind()):
		case c.New == nil:
			out = append(out, document.Name(c.Path)+" would be deleted")
		case changesTrustDomain(c.Old, c.New):
			out = append(out, fmt.Sprintf("%s would be reverted, and its trust domain would change from %s to %s",
				document.Name(c.Path), c.Old.ClusterSpec().TrustDomain, c.New.ClusterSpec().TrustDomain))
		case c.Old != nil:
			out = append(out, document.Name(c.Path)+" would be reverted")
		case isRelated:
			out = append(out, document.Name(c.Path)+" would be recreated")
		}
	}
	slices.Sort(out)
	if more := len(out) - maxUndoneWrites; more > 0 {
		out = append(out[:maxUndoneWrites], fmt.Sprintf("other changed objects: %d", more))
	}
	return out
}
