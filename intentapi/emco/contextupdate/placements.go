package contextupdate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// A groupEdit modifies a shallow copy of a group's spec, which is nil if the group does not exist.
type groupEdit func(st *state.State, group intent.Path, spec *intent.GroupSpec) error

// groupChange holds the spec of a group before and after an edit.
type groupChange struct{ old, new *intent.GroupSpec }

// editGroups edits groups in one write, and returns the changes. It asks for no confirmation,
// because the orchestrator moves the apps itself and has no way to confirm.
func editGroups(ctx context.Context, groups []intent.Path, edit groupEdit) (map[intent.Path]groupChange, error) {
	changes := map[intent.Path]groupChange{}
	err := callOf(ctx).UpdateGroups(ctx, groups, func(st *state.State, path intent.Path) (*intent.Object, error) {
		delete(changes, path) // from an earlier attempt
		stored := st.Get(path)
		if stored == nil {
			return nil, edit(st, path, nil)
		}

		spec := *stored.GroupSpec()
		if err := edit(st, path, &spec); err != nil || samePlacements(&spec, stored.GroupSpec()) {
			return nil, err
		}
		changes[path] = groupChange{old: stored.GroupSpec(), new: &spec}
		return &intent.Object{Path: path, Metadata: stored.Metadata, Spec: &spec}, nil
	})
	return changes, err
}

func samePlacements(a, b *intent.GroupSpec) bool {
	return slices.Equal(a.AppContexts, b.AppContexts) && reflect.DeepEqual(a.Placements, b.Placements)
}

// addTo adds an app context and its placements to its group. It never removes a placement.
func (app *appContext) addTo(stored *intent.GroupSpec, isActive bool) error {
	group := app.group.Path()
	if stored == nil {
		return intent.Errorf(intent.NotFound, "there is no %s in Meshwright: create it there, with its traffic intents, before you instantiate it", document.Name(group))
	}
	if stored.Namespace != app.namespace {
		return intent.Errorf(intent.Conflict, "the orchestrator installs the apps in the namespace %q, but in Meshwright %s has the namespace %q: change its spec.namespace", app.namespace, document.Name(group), stored.Namespace)
	}

	// The app context moves to the end, so that a rollback invalidates a concurrent decision of the reconciler to remove it.
	contexts := slices.Clone(stored.AppContexts)
	if i := indexOfContext(stored, app.id); i >= 0 {
		isActive = isActive || contexts[i].Active
		contexts = slices.Delete(contexts, i, i+1)
	}
	stored.AppContexts = append(contexts, intent.AppContext{ID: app.id, Active: isActive})
	stored.Placements = unitePlacements(stored.Placements, app.placements)
	return nil
}

// trackIn adds an app context that EMCO has installed earlier to its group, unless the group already lists it.
func (app *appContext) trackIn(spec *intent.GroupSpec) {
	if spec != nil && len(spec.Placements) > 0 && indexOfContext(spec, app.id) < 0 {
		spec.AppContexts = slices.Concat([]intent.AppContext{{ID: app.id, Active: true}}, spec.AppContexts)
	}
}

func indexOfContext(spec *intent.GroupSpec, id string) int {
	return slices.IndexFunc(spec.AppContexts, func(c intent.AppContext) bool { return c.ID == id })
}

func indexOfApp(placements []intent.Placement, app string) int {
	return slices.IndexFunc(placements, func(p intent.Placement) bool { return p.App == app })
}

// unitePlacements returns a copy of placements that also contains the apps and clusters of added.
func unitePlacements(placements, added []intent.Placement) []intent.Placement {
	out := slices.Clone(placements)
	for _, p := range added {
		i := indexOfApp(out, p.App)
		if i < 0 {
			out = append(out, p)
			continue
		}
		missing := slices.DeleteFunc(slices.Clone(p.Clusters), func(c intent.ClusterRef) bool { return slices.Contains(out[i].Clusters, c) })
		out[i].Clusters = slices.Concat(out[i].Clusters, missing)
	}
	return out
}

// narrowPlacements returns the part of placements that is also in needed, with each cluster listed by name.
func narrowPlacements(st *state.State, placements, needed []intent.Placement) (out []intent.Placement) {
	for _, p := range placements {
		i := indexOfApp(needed, p.App)
		if i < 0 {
			continue
		}
		placed := p.ClusterSelector()
		p.Clusters, p.Selector = nil, nil
		for _, ref := range needed[i].Clusters {
			cluster := st.Get(ref.Path())
			if slices.Contains(placed.Clusters, ref) || cluster != nil && placed.Includes(cluster) {
				p.Clusters = append(p.Clusters, ref)
			}
		}
		if len(p.Clusters) > 0 {
			out = append(out, p)
		}
	}
	return out
}

// checkTrafficGroup returns an error if a group does not have the traffic group intent
// that the orchestrator names.
func checkTrafficGroup(st *state.State, group intent.Path, name string) error {
	path, _, err := intent.ParsePath(string(group) + "/traffic-group-intents/" + name)
	if err == nil && st.Get(path) == nil {
		return intent.Errorf(intent.NotFound, "there is no %s in Meshwright: create it there, or correct its name in the intents of the deployment intent group", document.Name(path))
	}
	return err
}

// undoTimeout bounds the time to undo a change, also when the caller waits no longer.
const undoTimeout = 5 * time.Second

// undo reverts changes, unless somebody else has changed the same placements since.
func undo(ctx context.Context, changes map[intent.Path]groupChange) error {
	if len(changes) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	_, err := editGroups(ctx, slices.Sorted(maps.Keys(changes)), func(_ *state.State, group intent.Path, stored *intent.GroupSpec) error {
		if stored == nil || !samePlacements(stored, changes[group].new) {
			return intent.Errorf(intent.Conflict, "another write has changed the placements of %s", document.Name(group))
		}
		stored.Placements, stored.AppContexts = changes[group].old.Placements, changes[group].old.AppContexts
		return nil
	})
	return err
}

// describeDelivery waits until the configuration of a group is generated, and says how
// far its delivery has come. It returns an error if a cluster does not get all of it. If mayMigrate is true,
// it ignores the problems of services that wait for the end of a migration.
func (s *Server) describeDelivery(ctx context.Context, app *appContext, mayMigrate bool) (string, error) {
	path := app.group.Path()
	report, err := callOf(ctx).GroupStatus(ctx, path)
	if err != nil {
		return "", err
	}
	if report.Deleted != nil {
		return "", errors.New(document.Name(path) + " has been deleted meanwhile")
	}
	var failures []string
	for _, c := range report.Clusters {
		for _, p := range c.Problems {
			if mayMigrate && awaitsMigration(s.Store.State(), p.Intent.Service()) {
				continue
			}
			failures = append(failures, fmt.Sprintf("cluster %s, %s: %s", c.Cluster, document.Name(p.Intent), p.Message))
		}
		if c.Sync.State == response.StateRejected {
			failures = append(failures, fmt.Sprintf("cluster %s: %s", c.Cluster, c.Sync.Message))
		}
	}
	if len(failures) > 0 {
		return "", errors.New("the configuration for " + document.Name(path) + " can't be generated in full" + list(failures, func(s string) string { return s }))
	}
	text := "the configuration for " + document.Name(path) + " is generated"
	if report.Message != "" {
		text += "; " + report.Message
	}
	return text + list(report.Clusters, func(c response.IntentDelivery) string { return "cluster " + c.Cluster + ": " + string(c.Sync.State) }), nil
}

// awaitsMigration reports whether a part of a service is left out in favor of the other group of a migration.
func awaitsMigration(st *state.State, service intent.Path) bool {
	return slices.ContainsFunc(st.Conflicts(st.Get(service)), func(c state.Conflict) bool { return c.IsMigration && c.IsLost })
}
