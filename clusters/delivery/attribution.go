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

// attribution decides which of a cluster's reported failures count against a rollout. A cluster's reports cover
// all projects, and one project's objects must neither fail nor delay another project's rollout.
type attribution struct {
	state   *state.State
	rollout *intent.Object
	known   intent.Failures // the failures that predate the rollout

	// These functions are called only if the cluster reports failures or is behind.
	snapshot func() *snapshot.Snapshot          // returns the cluster's current objects
	changed  func() map[response.ObjectRef]bool // returns the objects that the rollout changes on the cluster
}

func (a *attribution) spec() *intent.RolloutSpec { return a.rollout.RolloutSpec() }

// changesKind reports whether the rollout changes any object of the given kind.
func (a *attribution) changesKind(kind string) bool {
	for ref := range a.changed() {
		if ref.Kind == kind {
			return true
		}
	}
	return false
}

// includes reports whether the failed object f counts against the rollout. It does if the object comes only
// from the rollout's projects, or if the rollout changes the object and no other project is responsible for it.
func (a *attribution) includes(f intent.FailedObject) bool {
	awaitsApp := f.IsPending && f.AwaitsService // pipelines deploy an app after its intents
	isOld := !f.IsPending && slices.Contains(a.known.Objects, f)
	if awaitsApp || (isOld && !isMissingKind(f)) {
		return false
	}
	if f.Name == "*" { // the failure applies to a whole kind or to the whole bundle
		return f.Kind == intent.BundleKind || a.changesKind(f.Kind)
	}

	hasOwn := false
	var others []intent.Path
	for _, origin := range originsOf(a.snapshot(), f) {
		switch project := origin.Project(); {
		case project == "":
		case a.spec().HasProject(project):
			hasOwn = true
		default:
			others = append(others, origin)
		}
	}

	// If the object was already pending, its problem may predate the rollout.
	wasPending := slices.ContainsFunc(a.known.Objects, func(k intent.FailedObject) bool {
		isSameObject := k.Kind == f.Kind && k.Namespace == f.Namespace && k.Name == f.Name
		return k.IsPending && isSameObject
	})
	if hasOwn && len(others) == 0 && !wasPending {
		return true
	}
	isResponsible := hasOwn || len(others) == 0
	return isResponsible && a.changed()[response.ObjectRef{Kind: f.Kind, Namespace: f.Namespace, Name: f.Name}]
}

// mayBeOmitted reports whether a truncated report, which names only some of its total failures, may omit a
// failure that counts against the rollout. Reports select failures round-robin by project (see
// [resource.TakeTurns]), so a project's failures are all listed if the project has skipped a round.
func (a *attribution) mayBeOmitted(total int, named []intent.FailedObject) bool {
	if total <= a.known.Count {
		return false
	}
	counts := map[intent.Path]int{}
	turns := 0
	for _, f := range named {
		var project intent.Path
		if o := objectOf(a.snapshot(), f); o != nil {
			project = resource.ProjectOf(o.Annotations)
		}
		counts[project]++
		turns = max(turns, counts[project])
	}
	for project, count := range counts {
		if count < turns-1 {
			continue
		}
		if project == "" || a.spec().HasProject(project) {
			return true
		}
	}
	return turns < 2
}

// canName reports whether the rollout's status may name the object f. Anyone who can read the status is allowed
// to read the groups that the rollout changes.
func (a *attribution) canName(f intent.FailedObject) bool {
	return !slices.ContainsFunc(originsOf(a.snapshot(), f), func(origin intent.Path) bool {
		return origin.Group() == "" || !slices.Contains(a.state.RolloutsAt(origin), a.rollout)
	})
}

// changedObjectsCache caches the objects that each active rollout changes, because finding them requires
// generating configuration.
type changedObjectsCache struct {
	mu        sync.Mutex // guards byRollout
	byRollout map[intent.Path]*changedObjects
}

type changedObjects struct {
	revision  intent.Revision
	byCluster func() map[intent.Path]map[response.ObjectRef]bool
}

// of returns the objects that rollout changes, by cluster. They are regenerated for each revision.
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
	// The result is shared between requests, so no single request may cancel the work. Cancellation is the only
	// possible error.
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
