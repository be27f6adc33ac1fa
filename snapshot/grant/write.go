package grant

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// CheckIntents checks the claims of the intents that some operations have written into a State, and of the
// intents that generate objects together with them. It generates nothing. Operations without an object
// always pass, so that a tenant can delete intents that are no longer granted.
func CheckIntents(next *state.State, ops []intent.Op) error {
	checked, listed := map[intent.Path]bool{}, map[intent.Path]bool{}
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

// CheckOperations is like [CheckIntents] for operations that a State has refused. The reason for that
// could reveal the hosts and groups of other projects, so a missing grant takes precedence.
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

// CheckObjects checks the objects that the written intents generate on each of their clusters.
// If ctx ends, it stops before the next service and returns the error of ctx.
func CheckObjects(ctx context.Context, d *diff.Diff, ops []intent.Op) error {
	next, listed := d.New, map[intent.Path]bool{}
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

// CheckMetricQuery requires that each project which a rollout writes has the query of its metric. All
// projects share one Prometheus, so another query could read their values, or keep it busy.
func CheckMetricQuery(st *state.State, ops []intent.Op, query string) error {
	for _, op := range ops {
		if p := st.Project(op.Path); p == nil || !slices.Contains(p.MetricQueries, query) {
			return intent.Errorf(intent.Forbidden, "the rollout needs the metric query %q: an admin must add it to spec.metricQueries of %s", field.Clip(query), document.Name(op.Path.Project()))
		}
	}
	return nil
}

// checkEach checks each operation that writes an object of a project.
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
			err := intent.Errorf(intent.Forbidden, "project %s has no grants, so its editors can only delete: an admin must create %s with its clusters and namespaces", path.Name(), document.Name(path))
			err.Op, err.Path = i, op.Path
			return err
		}
		if err := check(projects[path], op); err != nil {
			err.Op = i
			return err
		}
	}
	return nil
}

// unitsOf returns the units of a project that generate objects for an intent, except those that were listed before.
func unitsOf(st *state.State, p intent.Path, listed map[intent.Path]bool) (out []*intent.Object) {
	if p.Kind() == intent.KindTrafficGroup || listed[plan.UnitOf(p)] {
		return nil
	}
	for _, unit := range plan.UnitsAt(st, p) {
		if listed[unit.Path] {
			continue
		}
		sharing := []*intent.Object{unit}
		switch unit.Kind() {
		case intent.KindService:
			sharing = st.IntentsOfService(unit)
		case intent.KindExternalService:
			sharing = slices.AppendSeq(sharing, st.ExternalServicesWithSameHost(unit))
		}
		for _, o := range sharing {
			if !listed[o.Path] && o.Path.Project() == p.Project() {
				listed[o.Path], out = true, append(out, o)
			}
		}
	}
	return out
}

// partsOf returns the intents of a project from which the objects of a unit follow.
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
	for rule := range st.List(intent.KindRoutingRule, unit.Path) {
		out = append(out, rule.Path)
	}
	return out
}

// checkUnit returns the faults of a unit on the first cluster that has any.
func (p *project) checkUnit(d *diff.Diff, unit *intent.Object) (faults []string) {
	scope, clusters := newUnitScope(p, unit), plan.UnitClusters(p.state, unit)
	if !p.clusters[intent.AllClusters] {
		for _, cluster := range p.state.RecordsOf(clusters) {
			if !p.hasCluster(cluster) && !scope.hasConsentingCaller(cluster.Path) {
				return []string{p.checkCluster(cluster.Path.ClusterName())}
			}
		}
	}
	if unit.Kind() == intent.KindIstioResource { // its claims are its object, which is the same everywhere
		return nil
	}
	for class := range d.Classifier(d.New, unit, plan.AllParts).Partition(clusters) {
		out := class.Output()
		configs := out.Configs
		scope.plan = out.Plan
		for i := range configs {
			// Where an admin grants two projects one namespace or Secret, some objects serve both.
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

// GrantingProjects returns the projects whose grants decide whether a tenant may write the objects of
// some operations, each once.
func GrantingProjects(ops []intent.Op) (out []intent.Path) {
	for _, op := range ops {
		if op.Object == nil || op.Path.Project() == "" {
			continue
		}
		out = append(out, op.Path.Project())
		if client, ok := op.Object.Spec.(*intent.ClientSpec); ok && client.Group != nil {
			out = append(out, client.Group.Path().Project())
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
