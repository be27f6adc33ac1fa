package delivery

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// attribution decides which complaints of a cluster are about a rollout. All projects share a cluster's
// reports, and the objects of one must neither fail nor delay the rollout of another.
type attribution struct {
	state   *state.State
	rollout *intent.Object
	known   intent.Failures // from before the rollout

	// These are called only if the cluster complains or lags.
	snapshot func() *snapshot.Snapshot          // returns the cluster's current objects
	changed  func() map[response.ObjectRef]bool // returns the objects that the rollout changes there
}

func (a *attribution) spec() *intent.RolloutSpec { return a.rollout.RolloutSpec() }

// changesKind reports whether the rollout changes any object of a kind.
func (a *attribution) changesKind(kind string) bool {
	for ref := range a.changed() {
		if ref.Kind == kind {
			return true
		}
	}
	return false
}

// includes reports whether a failed object counts against the rollout: it comes from the rollout's
// projects alone, or the rollout changes it and no other project is responsible for it.
func (a *attribution) includes(f intent.FailedObject) bool {
	if slices.Contains(a.known.Objects, f) {
		return false
	}
	if f.Name == "*" { // the failure is about a kind, or about the whole bundle
		return f.Kind == intent.BundleKind || a.changesKind(f.Kind)
	}
	hasOwn, others := false, []intent.Path(nil)
	for _, origin := range originsOf(a.snapshot(), f) {
		switch project := origin.Project(); {
		case project == "":
		case a.spec().HasProject(project):
			hasOwn = true
		default:
			others = append(others, origin)
		}
	}
	if hasOwn && len(others) == 0 {
		return true
	}
	// The record of a cluster shapes the objects of all projects.
	isResponsible := hasOwn || len(others) == 0 || a.spec().HasProject("") && !slices.ContainsFunc(others, a.isNewOfTenant)
	return isResponsible && a.changed()[response.ObjectRef{Kind: f.Kind, Namespace: f.Namespace, Name: f.Name}]
}

// isNewOfTenant reports whether a tenant may have changed an intent since the start of the rollout.
func (a *attribution) isNewOfTenant(origin intent.Path) bool {
	o := a.state.Get(origin)
	return a.state.Project(origin) != nil && (o == nil || o.Revision() > intent.RolloutStart(a.rollout.Path) || len(a.state.RolloutsAt(origin)) > 0)
}

// mayBeOmitted reports whether a report that names only some of its failures may omit one of the rollout.
// Projects take turns in it, see [resource.TakeTurns], so it has all failures of a project that has missed a turn.
func (a *attribution) mayBeOmitted(total int, named []intent.FailedObject) bool {
	if total <= a.known.Count {
		return false
	}
	counts, turns := map[intent.Path]int{}, 0
	for _, f := range named {
		var project intent.Path
		if o := objectOf(a.snapshot(), f); o != nil {
			project = resource.ProjectOf(o.Annotations)
		}
		counts[project]++
		turns = max(turns, counts[project])
	}
	for project, count := range counts {
		if count >= turns-1 && (project == "" || a.spec().HasProject(project) || a.spec().HasProject("") && a.state.Project(project) == nil) {
			return true
		}
	}
	return turns < 2
}

// canName reports whether the rollout's status may name an object. Its readers may read the groups that it changes.
func (a *attribution) canName(f intent.FailedObject) bool {
	return !slices.ContainsFunc(originsOf(a.snapshot(), f), func(origin intent.Path) bool {
		return origin.Group() == "" || !slices.Contains(a.state.RolloutsAt(origin), a.rollout)
	})
}

// changedObjectsCache keeps the objects that each active rollout changes, which have to be generated.
type changedObjectsCache struct {
	mu        sync.Mutex // guards byRollout
	byRollout map[intent.Path]*changedObjects
}

type changedObjects struct {
	revision  intent.Revision
	byCluster func() map[intent.Path]map[response.ObjectRef]bool
}

// of returns the objects that a rollout changes, by cluster. They are generated again for each revision.
func (c *changedObjectsCache) of(st *state.State, rollout *intent.Object) map[intent.Path]map[response.ObjectRef]bool {
	c.mu.Lock()
	known := c.byRollout[rollout.Path]
	if known == nil || known.revision != st.Revision() {
		known = &changedObjects{st.Revision(), sync.OnceValue(func() map[intent.Path]map[response.ObjectRef]bool {
			return objectsByCluster(diff.OfRollout(st, rollout))
		})}
		if c.byRollout == nil {
			c.byRollout = map[intent.Path]*changedObjects{}
		}
		maps.DeleteFunc(c.byRollout, func(_ intent.Path, old *changedObjects) bool { return old.revision < st.Revision() })
		c.byRollout[rollout.Path] = known
	}
	c.mu.Unlock()
	return known.byCluster()
}

// objectsByCluster returns the objects that differ on each cluster. Clusters with the same changes share a map.
func objectsByCluster(d *diff.Diff) map[intent.Path]map[response.ObjectRef]bool {
	out := map[intent.Path]map[response.ObjectRef]bool{}
	// Requests share the result, so none of them may cancel the work. There is no other error.
	effects, _ := d.Effects(context.Background())
	for _, e := range effects {
		refs := make(map[response.ObjectRef]bool, len(e.Objects))
		for _, c := range e.Objects {
			refs[diff.RefOf(c)] = true
		}
		for _, cluster := range e.Clusters {
			out[cluster] = refs
		}
	}
	return out
}
