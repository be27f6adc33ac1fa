package grant

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// CheckIntents checks the claims of the intents that ops wrote to next, and of the intents that generate
// objects together with them. It does not generate any objects. Operations without an object always pass, so
// that a tenant can delete intents that are no longer granted.
func CheckIntents(next *state.State, ops []intent.Op) error {
	checked := map[intent.Path]bool{}
	listed := map[intent.Path]bool{}
	return checkEach(next, ops, func(p *project, op intent.Op) *intent.Error {
		paths := []intent.Path{op.Path, op.Path.Group()}
		for _, unit := range unitsOf(next, op.Path, listed) {
			paths = append(paths, partsOf(next, unit)...)
		}
		for _, path := range paths {
			if o := next.Get(path); o != nil && !checked[path] {
				checked[path] = true
				if err := p.checkIntent(o, next.Get); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// CheckOperations is like [CheckIntents], but for operations that st has rejected. The reason for that
// rejection could reveal other projects' hosts and groups, so a missing grant is reported instead.
func CheckOperations(st *state.State, ops []intent.Op) error {
	written := map[intent.Path]*intent.Object{}
	for _, op := range ops {
		written[op.Path] = op.Object
	}
	find := func(p intent.Path) *intent.Object {
		if o := written[p]; o != nil {
			return o
		}
		return st.Get(p)
	}
	return checkEach(st, ops, func(p *project, op intent.Op) *intent.Error { return p.checkIntent(op.Object, find) })
}

// CheckObjects checks the objects that the written intents generate on each of their clusters. If ctx is done,
// it stops before the next service and returns ctx.Err().
func CheckObjects(ctx context.Context, d *diff.Diff, ops []intent.Op) error {
	next := d.New
	listed := map[intent.Path]bool{}
	err := checkEach(next, ops, func(p *project, op intent.Op) *intent.Error {
		for _, unit := range unitsOf(next, op.Path, listed) {
			if ctx.Err() != nil {
				break
			}
			var v field.Violations
			for _, fault := range p.checkUnit(d, unit) {
				v.Add("%s", fault)
			}
			if err := p.refuse(unit.Path, v.All()); err != nil {
				return err
			}
		}
		return nil //nolint:nilerr // The error of ctx is returned below.
	})
	return cmp.Or(err, ctx.Err())
}

// CheckMetricQuery checks that a rollout's metric query is granted to every project that the rollout writes to.
// All projects share one Prometheus, so an arbitrary query could read other projects' metrics or overload it.
func CheckMetricQuery(st *state.State, ops []intent.Op, query string) error {
	for _, op := range ops {
		if p := st.Project(op.Path); p == nil || !slices.Contains(p.MetricQueries, query) {
			return intent.Errorf(intent.Forbidden,
				"the rollout needs the metric query %q: an admin must add it to spec.metricQueries of %s",
				field.Clip(query), document.Name(op.Path.Project()))
		}
	}
	return nil
}

// checkEach calls check for each operation that writes an object in a project.
func checkEach(st *state.State, ops []intent.Op, check func(*project, intent.Op) *intent.Error) error {
	projects := map[intent.Path]*project{}
	for i, op := range ops {
		path := op.Path.Project()
		if op.Object == nil || path == "" {
			continue
		}
		if projects[path] == nil {
			projects[path] = newProject(st, path)
		}
		if projects[path] == nil {
			err := intent.Errorf(intent.Forbidden,
				"project %s has no grants, so its editors can only delete intents: an admin must create %s and list the project's clusters and namespaces",
				path.Name(), document.Name(path))
			err.Op = i
			err.Path = op.Path
			return err
		}
		if err := check(projects[path], op); err != nil {
			err.Op = i
			return err
		}
	}
	return nil
}

// unitsOf returns the units in p's project that generate objects for the intent at p. It skips units that are
// already in listed, and adds the rest to it.
func unitsOf(st *state.State, p intent.Path, listed map[intent.Path]bool) (out []*intent.Object) {
	if p.Kind() == intent.KindTrafficGroup || listed[p.Document()] {
		return nil
	}
	for _, unit := range plan.UnitsAt(st, p) {
		if listed[unit.Path] {
			continue
		}
		sharing := []*intent.Object{unit}
		switch unit.Kind() {
		case intent.KindService:
			sharing = topology.IntentsOfService(st, unit)
		case intent.KindExternalService:
			sharing = slices.AppendSeq(sharing, topology.ExternalServicesWithSameHost(st, unit))
		}
		for _, o := range sharing {
			if !listed[o.Path] && o.Path.Project() == p.Project() {
				listed[o.Path] = true
				out = append(out, o)
			}
		}
	}
	return out
}

// partsOf returns the intents in unit's project that contribute to the unit's objects.
func partsOf(st *state.State, unit *intent.Object) []intent.Path {
	out := []intent.Path{unit.Path, unit.Path.Group()}
	if unit.Kind() != intent.KindService {
		return out
	}
	for client := range st.List(intent.KindClient, unit.Path) {
		out = append(out, client.Path)
		if group := intent.ClientGroup(client); group.Project() == unit.Path.Project() {
			out = append(out, group)
		}
	}
	for rule := range st.List(intent.KindRoute, unit.Path) {
		out = append(out, rule.Path)
	}
	return out
}

// checkUnit returns the unit's violations on the first cluster that has any.
func (p *project) checkUnit(d *diff.Diff, unit *intent.Object) (faults []string) {
	scope := newUnitScope(p, unit)
	clusters := plan.UnitClusters(p.state, unit)
	if !p.clusters[v1.AllClusters] {
		for _, cluster := range p.state.RecordsOf(clusters) {
			if !p.hasCluster(cluster) && !scope.hasConsentingCaller(cluster.Path) {
				return []string{p.checkCluster(cluster.Path.ClusterName())}
			}
		}
	}
	if unit.Kind() == intent.KindIstioResource { // CheckIntents has already checked its object, which is the same on every cluster
		return nil
	}
	for class := range d.Classifier(d.New, unit, plan.AllParts).Partition(clusters) {
		out := class.Output()
		configs := out.Configs
		scope.plan = out.Plan
		for i := range configs {
			// If an admin grants two projects the same namespace or Secret, some objects serve both projects.
			// Skip those.
			if !slices.ContainsFunc(configs[i].Origins, func(origin intent.Path) bool { return origin.Project() != p.path }) {
				faults = append(faults, p.checkObject(&configs[i], scope)...)
			}
		}
		if len(faults) > 0 {
			break
		}
	}
	return faults
}
