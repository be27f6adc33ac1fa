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
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A groupEdit modifies a shallow copy of a group's spec, which is nil if the group does not exist.
type groupEdit func(st *state.State, group intent.Path, spec *intent.GroupSpec) error

// groupChange holds the spec of a group before and after an edit.
type groupChange struct{ old, new *intent.GroupSpec }

// editGroups edits groups in one write, and returns the changes. The write requires no confirmation, because
// the orchestrator moves the apps itself and has no way to confirm.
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
	group := app.group
	if stored == nil {
		return intent.Errorf(intent.NotFound,
			"%s not found in Meshwright; create it there, with its traffic intents, before you instantiate it",
			document.Name(group))
	}
	if stored.Namespace != app.namespace {
		return intent.Errorf(intent.Conflict,
			"the orchestrator installs the apps in namespace %q, but %s has namespace %q in Meshwright; change its spec.namespace",
			app.namespace, document.Name(group), stored.Namespace)
	}

	// Move the app context to the end. A rollback then changes the group, which invalidates a concurrent
	// decision by the reconciler to remove the app context.
	contexts := slices.Clone(stored.AppContexts)
	if i := indexOfContext(stored, app.id); i >= 0 {
		isActive = isActive || contexts[i].Active
		contexts = slices.Delete(contexts, i, i+1)
	}
	stored.AppContexts = append(contexts, v1.AppContext{ID: app.id, Active: isActive})
	stored.Placements = unitePlacements(stored.Placements, app.placements)
	return nil
}

// trackIn adds an app context that EMCO has installed earlier to its group, unless the group already lists it.
func (app *appContext) trackIn(spec *intent.GroupSpec) {
	if spec != nil && len(spec.Placements) > 0 && indexOfContext(spec, app.id) < 0 {
		spec.AppContexts = slices.Concat([]v1.AppContext{{ID: app.id, Active: true}}, spec.AppContexts)
	}
}

func indexOfContext(spec *intent.GroupSpec, id string) int {
	return slices.IndexFunc(spec.AppContexts, func(c v1.AppContext) bool { return c.ID == id })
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
		missing := slices.DeleteFunc(slices.Clone(p.Clusters), func(c intent.ClusterRef) bool {
			return slices.Contains(out[i].Clusters, c)
		})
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
		p.Clusters = nil
		p.Selector = nil
		for _, ref := range needed[i].Clusters {
			cluster := st.Get(ref.Path())
			if slices.Contains(placed.Clusters, ref) || (cluster != nil && placed.Includes(cluster)) {
				p.Clusters = append(p.Clusters, ref)
			}
		}
		if len(p.Clusters) > 0 {
			out = append(out, p)
		}
	}
	return out
}

// checkTrafficGroup returns an error if group does not contain the traffic group intent that the orchestrator
// named.
func checkTrafficGroup(st *state.State, group intent.Path, name string) error {
	if fault := field.CheckName(name); fault != "" {
		return intent.Errorf(intent.Malformed, "the name of the traffic group intent %s", fault)
	}
	if path := group.Child(intent.KindTrafficGroup, name); emco.Get(st, path) == nil {
		return intent.Errorf(intent.NotFound,
			"%s not found in Meshwright; create it there, or correct its name in the deployment intent group's intents",
			document.Name(path))
	}
	return nil
}

// undoTimeout limits the time to undo a change. The undo continues even if the caller has stopped waiting.
const undoTimeout = 5 * time.Second

// undo reverts changes, unless another write has since changed the same placements.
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
		stored.Placements = changes[group].old.Placements
		stored.AppContexts = changes[group].old.AppContexts
		return nil
	})
	return err
}

// describeDelivery waits until the group's configuration is generated, and describes its delivery status. It
// returns an error if any cluster's configuration is incomplete or rejected. If mayMigrate is true, it ignores
// the problems of services that are waiting for a migration to finish.
func (s *Server) describeDelivery(ctx context.Context, app *appContext, mayMigrate bool) (string, error) {
	path := app.group
	report, err := callOf(ctx).GroupStatus(ctx, path)
	if err != nil {
		return "", err
	}
	if report.Deleted != nil {
		return "", errors.New(document.Name(path) + " was deleted during the call")
	}
	var failures []string
	for _, c := range report.Clusters {
		for _, p := range c.Problems {
			if mayMigrate && awaitsMigration(s.Store.State(), p.Intent.Service()) {
				continue
			}
			failures = append(failures, fmt.Sprintf("cluster %s, %s: %s",
				response.DescribeClusters(report.ClusterGroups, c.Cluster), document.Name(p.Intent), p.Message))
		}
		if c.Sync.Reason == response.ReasonRejected {
			failures = append(failures, fmt.Sprintf("cluster %s: %s", response.DescribeClusters(report.ClusterGroups, c.Cluster),
				c.Sync.Message))
		}
	}
	if len(failures) > 0 {
		return "", incompleteError(path, failures)
	}
	text := "the configuration for " + document.Name(path) + " has been generated"
	if report.Message != "" {
		text += "; " + report.Message
	}
	return text + list(report.Clusters, func(c response.IntentDelivery) string {
		return "cluster " + response.DescribeClusters(report.ClusterGroups, c.Cluster) + ": " + c.Sync.Label()
	}), nil
}

// checkReachable returns an error if a service would be unreachable once only the app context's placements remain in st.
// Until then, the clusters that the service leaves still serve its calls, so its status only warns.
func (app *appContext) checkReachable(st *state.State) error {
	group := st.Get(app.group)
	if group == nil {
		return nil
	}
	spec := *group.GroupSpec()
	spec.Placements = narrowPlacements(st, spec.Placements, app.placements)
	if samePlacements(&spec, group.GroupSpec()) {
		return nil
	}
	op := intent.Op{Method: intent.Put, Path: group.Path, Object: &intent.Object{Path: group.Path, Metadata: group.Metadata, Spec: &spec}}
	final, _, err := rules.Apply(st, rules.Command{Kind: rules.Transact, Ops: []intent.Op{op}})
	if err != nil {
		return nil //nolint:nilerr // The reconciler keeps the old placements for as long as the store refuses this write.
	}

	var failures []string
	for service := range final.List(intent.KindService, group.Path) {
		if !awaitsMigration(final, service.Path) {
			failures = append(failures, describeUnreachable(final, service)...)
		}
	}
	if len(failures) > 0 {
		return incompleteError(group.Path, failures)
	}
	return nil
}

// describeUnreachable returns the reasons why callers can't reach any instance of a service.
func describeUnreachable(st *state.State, service *intent.Object) (out []string) {
	for _, clusters := range plan.ClassesOf(st, service, plan.RoutingPart).Partition(st, plan.UnitClusters(st, service)) {
		for _, p := range plan.BuildParts(st, service, st.Get(clusters[0]), plan.RoutingPart).Problems {
			if p.Name == warning.ServiceUnreachable {
				out = append(out, fmt.Sprintf("cluster %s, %s: %s",
					topology.DescribeClusters(st, clusters), document.Name(p.Intent), p.Message))
			}
		}
	}
	return out
}

func incompleteError(group intent.Path, failures []string) error {
	return errors.New("the configuration for " + document.Name(group) + " cannot be fully generated" +
		list(failures, func(s string) string { return s }))
}

// awaitsMigration reports whether part of a service's configuration is omitted because the other group in a
// migration takes precedence.
func awaitsMigration(st *state.State, service intent.Path) bool {
	return slices.ContainsFunc(topology.Conflicts(st, st.Get(service)), func(c topology.Conflict) bool { return c.IsMigration && c.IsLost })
}
