package contextupdate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// A placementFunc returns the placements that a group should have. stored is nil if the group does not exist.
type placementFunc func(st *state.State, group intent.Path, stored *intent.GroupSpec) ([]intent.Placement, error)

// placementChange is a change of where the apps of a group run.
type placementChange struct{ old, new []intent.Placement }

// place sets the placements of groups in one write, and returns the changes. It asks for no confirmation,
// because the orchestrator moves the apps itself and has no way to confirm.
func place(ctx context.Context, groups []intent.Path, desired placementFunc) (map[intent.Path]placementChange, error) {
	changes := map[intent.Path]placementChange{}
	err := callOf(ctx).UpdateGroups(ctx, groups, func(st *state.State, path intent.Path) (*intent.Object, error) {
		delete(changes, path) // from an earlier attempt
		stored := st.Get(path)
		if stored == nil {
			_, err := desired(st, path, nil)
			return nil, err
		}

		spec := *stored.GroupSpec()
		placements, err := desired(st, path, &spec)
		if err != nil || samePlacements(placements, spec.Placements) {
			return nil, err
		}
		changes[path] = placementChange{old: spec.Placements, new: placements}
		spec.Placements = placements
		return &intent.Object{Path: path, Metadata: stored.Metadata, Spec: &spec}, nil
	})
	return changes, err
}

func samePlacements(a, b []intent.Placement) bool {
	return len(a)+len(b) == 0 || reflect.DeepEqual(a, b)
}

// desiredPlacements is the [placementFunc] for the group of an app context.
func (app *appContext) desiredPlacements(_ *state.State, group intent.Path, stored *intent.GroupSpec) ([]intent.Placement, error) {
	if stored == nil {
		return nil, intent.Errorf(intent.NotFound, "there is no %s in Meshwright: create it there, with its traffic intents, before you instantiate it", group)
	}
	if stored.Namespace != app.namespace {
		return nil, intent.Errorf(intent.Conflict, "the orchestrator installs the apps in the namespace %q, but in Meshwright %s has the namespace %q: change its spec.namespace", app.namespace, group, stored.Namespace)
	}

	placements := slices.Clone(app.placements)
	for i := range placements { // the context does not have the names and data planes of the placements
		if k := slices.IndexFunc(stored.Placements, func(p intent.Placement) bool { return p.App == placements[i].App }); k >= 0 {
			placements[i].PlacementIntent, placements[i].DataPlane = stored.Placements[k].PlacementIntent, stored.Placements[k].DataPlane
		}
	}
	return placements, nil
}

func noPlacements(*state.State, intent.Path, *intent.GroupSpec) ([]intent.Placement, error) {
	return nil, nil
}

// checkTrafficGroup returns an error if a group does not have the traffic group intent
// that the orchestrator names.
func checkTrafficGroup(st *state.State, group intent.Path, name string) error {
	path, _, err := intent.ParsePath(string(group) + "/traffic-group-intents/" + name)
	if err == nil && st.Get(path) == nil {
		return intent.Errorf(intent.NotFound, "there is no %s in Meshwright: create it there, or correct its name in the intents of the deployment intent group", path)
	}
	return err
}

// undoTimeout bounds the time to undo a change, also when the caller waits no longer.
const undoTimeout = 5 * time.Second

// undo reverts changes, unless somebody else has changed the same placements since.
func undo(ctx context.Context, changes map[intent.Path]placementChange) error {
	if len(changes) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	_, err := place(ctx, slices.Sorted(maps.Keys(changes)), func(_ *state.State, group intent.Path, stored *intent.GroupSpec) ([]intent.Placement, error) {
		if stored == nil || !samePlacements(stored.Placements, changes[group].new) {
			return nil, intent.Errorf(intent.Conflict, "another write has changed the placements of %s", group)
		}
		return changes[group].old, nil
	})
	return err
}

// describeDelivery waits until the configuration of a group is generated, and says how
// far its delivery has come. It returns an error if a cluster does not get all of it.
func describeDelivery(ctx context.Context, app *appContext) (string, error) {
	path := app.group.Path()
	report, err := callOf(ctx).GroupStatus(ctx, path)
	if err != nil {
		return "", err
	}
	if report.Deleted != nil {
		return "", errors.New(string(path) + " has been deleted meanwhile")
	}
	var failures []string
	for _, c := range report.Clusters {
		for _, p := range c.Problems {
			failures = append(failures, fmt.Sprintf("cluster %s, %s: %s", c.Cluster, strings.TrimPrefix(string(p.Intent), string(path)+"/"), p.Message))
		}
		if c.State == response.StateRejected {
			failures = append(failures, fmt.Sprintf("cluster %s: %s", c.Cluster, c.Message))
		}
	}
	if len(failures) > 0 {
		return "", errors.New("the configuration for " + string(path) + " can't be generated in full" + list(failures, func(s string) string { return s }))
	}
	text := "the configuration for " + string(path) + " is generated"
	if report.Message != "" {
		text += "; " + report.Message
	}
	return text + list(report.Clusters, func(c response.IntentDelivery) string { return "cluster " + c.Cluster + ": " + string(c.State) }), nil
}
