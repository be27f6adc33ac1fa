// Package admission rejects writes that would generate objects that Istio or Envoy rejects, or that declare
// calls that cannot work. Problems that only deserve a warning are found by package lint.
package admission

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Validate checks the objects that a write would generate, using Istio's own validation. It returns an
// [intent.Error] of kind Invalid, which mentions only the intents for which canRead returns true. A nil canRead
// allows all intents.
//
// If ctx is done, validation stops before the next service or cluster and returns ctx.Err().
func Validate(ctx context.Context, d *diff.Diff, canRead func(intent.Path) bool) error {
	if canRead == nil {
		canRead = func(intent.Path) bool { return true }
	}
	if err := validateTwins(d, canRead); err != nil {
		return err
	}
	units := d.Units()
	if len(units) == 0 {
		return nil
	}
	paths := slices.DeleteFunc(state.ChangedPaths(d.Changes), func(p intent.Path) bool { return p.Kind() == intent.KindDrainingRoute })
	if err := validateAmbientCalls(d.Old, d.New, paths, units, canRead); err != nil {
		return err
	}

	if err := validateEnds(d, units, canRead); err != nil {
		return err
	}
	if err := validateAmbientPorts(d, paths, canRead); err != nil {
		return err
	}
	written := map[intent.Path]bool{}
	for _, p := range paths {
		written[p.Document()] = true
	}
	isWritten := func(unit intent.Path) bool { // changed by the write itself, not merely affected by it
		for unit != "" && !written[unit] {
			unit = unit.Parent()
		}
		return unit != ""
	}
	for _, isIstioResource := range []bool{true, false} { // IstioResources come first, because Sidecars are generated from them
		for _, path := range units {
			if unit := d.New.Get(path); unit != nil && (path.Kind() == intent.KindIstioResource) == isIstioResource {
				if err := validateUnit(ctx, d, unit, isWritten(path)); err != nil {
					return err
				}
			}
		}
	}
	return ctx.Err()
}

// validateUnit validates one unit's objects on the clusters where they may change.
//
// A field that the cluster's Istio release does not support is an error if the write changes the unit itself
// (isWritten). Otherwise it is only a warning, because it is caused by a cluster record or a related intent.
// The same applies to oversized objects and unsupported ambient pods. These two are also accepted if the
// cluster already had them before the write, because they must not block a revocation.
func validateUnit(ctx context.Context, d *diff.Diff, unit *intent.Object, isWritten bool) error {
	if err := ctx.Err(); err != nil || unit.Kind() == intent.KindGeneratorResult { // an external generator's objects must not block a write
		return err
	}
	if unit.Kind() == intent.KindIstioResource {
		if err := validateIstioResource(d.New, unit); err != nil {
			return err
		}
	}
	isValid := map[proto.Message]bool{} // a service's classes may share their policies
	for class, members := range d.ChangeClassifier(d.New, unit).Partition(d.Clusters(d.New, unit)) {
		cluster := d.New.Get(members[0])
		if err := cmp.Or(ctx.Err(), validateDataPlane(d, unit, cluster, isWritten), validateClosing(d, unit, members)); err != nil {
			return err
		}
		configs := class.Output().Configs
		for i := range configs {
			if isValid[configs[i].Spec] {
				continue
			}
			if err := validateConfig(d, &configs[i], unit, cluster, isWritten); err != nil {
				return err
			}
			isValid[configs[i].Spec] = true
		}
	}
	return nil
}

func validateDataPlane(d *diff.Diff, unit, cluster *intent.Object, isWritten bool) error {
	err := plan.ValidateAmbient(d.New, unit, cluster)
	contradictsItself := cluster.ClusterSpec().DataPlane.HasZtunnel()
	isEnforced := isWritten || contradictsItself
	if err == nil || !isEnforced {
		return nil
	}
	if before, record, ok := oldVersions(d, unit, cluster); ok && plan.ValidateAmbient(d.Old, before, record) != nil {
		return nil //nolint:nilerr // The write did not cause the error.
	}
	return err
}

// validateClosing rejects a change that makes a group close its namespace on a class of clusters where that is impossible. If the
// group's earlier version has the same obstacle, a cluster record is the cause, and the group's status reports it.
func validateClosing(d *diff.Diff, unit *intent.Object, class []intent.Path) error {
	before := d.Old.Get(unit.Path)
	if !unit.ClosesNamespace() || before == unit {
		return nil
	}
	for _, cluster := range d.New.RecordsOf(class) {
		obstacle := closingObstacle(d.New, unit, cluster)
		if obstacle != "" && (closingObstacle(d.New, before, cluster) == "" || !plan.Concerns(d.Old, before, cluster)) {
			err := intent.Errorf(intent.Invalid, "namespace %s can't be closed on cluster %s, because %s: remove `undeclared: deny`",
				unit.GroupSpec().Namespace, cluster.Path.ShortClusterName(), obstacle)
			err.Path = unit.Path
			return err
		}
	}
	return nil
}

// closingObstacle is like [plan.ClosingObstacle], but also considers the other groups in the namespace. They don't remove
// an existing policy, because one project could then open another's namespace.
func closingObstacle(st *state.State, group, cluster *intent.Object) string {
	isAmbient := func(other *intent.Object) bool {
		return other.Path != group.Path && plan.UsesAmbient(st, other, cluster)
	}
	if group.ClosesNamespace() &&
		slices.ContainsFunc(topology.GroupsInNamespace(st, group.GroupSpec().Namespace, cluster.Path), isAmbient) {
		return "another group in it uses ambient mode"
	}
	return plan.ClosingObstacle(st, group, cluster)
}

func validateConfig(d *diff.Diff, config *resource.Config, unit, cluster *intent.Object, isWritten bool) error {
	if isWritten {
		if err := check.ValidateRelease(config.Type, config.Spec, cluster); err != nil {
			return check.NewRejection(config, unit, cluster.Path, err)
		}
	}
	if unit.Kind() == intent.KindIstioResource {
		return nil
	}
	err := check.ValidateForCluster(config, unit, cluster.Path)
	if err == nil || !isOversized(*config) {
		return err
	}
	isCause := isWritten && !wasOversized(d, unit, cluster)
	if config.Type.ID == resource.AuthorizationPolicy && unit.Kind() == intent.KindService {
		// A policy also grows when a client is narrowed, or placed on another cluster.
		isCause = isWritten && rules.WidensClients(d.Old, d.New, unit.Path)
	}
	if !isCause {
		return nil // the cluster's status reports it
	}
	return err
}

func isOversized(config resource.Config) bool { return check.ValidateSize(&config) != nil }

// wasOversized reports whether a cluster already received an oversized object for a unit.
func wasOversized(d *diff.Diff, unit, cluster *intent.Object) bool {
	before, record, ok := oldVersions(d, unit, cluster)
	return ok && slices.ContainsFunc(d.Classifier(d.Old, before, plan.AllParts).ClassOf(record).Output().Configs, isOversized)
}

// oldVersions returns unit and cluster as they were before the write, and reports whether the unit applied to
// the cluster then.
func oldVersions(d *diff.Diff, unit, cluster *intent.Object) (before, record *intent.Object, ok bool) {
	before = d.Old.Get(unit.Path)
	record = d.Old.Get(cluster.Path)
	return before, record, before != nil && plan.Concerns(d.Old, before, record)
}
