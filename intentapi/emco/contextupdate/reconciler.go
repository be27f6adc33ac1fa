package contextupdate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

const (
	reconcileInterval = 2 * time.Second
	// abandonAfter is how long EMCO may take to pass a new app context to rsync. It waits 10 s for each controller.
	abandonAfter = 5 * time.Minute
)

// A Reconciler removes the placements of the app contexts that EMCO has uninstalled or abandoned, and marks the
// app contexts that EMCO has replaced. All fields are required.
type Reconciler struct {
	Store  pipeline.Store
	Now    func() time.Time
	Etcd   Etcd
	Logger *slog.Logger
}

// Run reconciles all groups periodically until ctx is done. It runs on the leader.
func (r *Reconciler) Run(ctx context.Context) error {
	var last error
	for backoff.Sleep(ctx, reconcileInterval) {
		err := r.reconcileAll(ctx)
		isNew := err != nil && (last == nil || last.Error() != err.Error())
		if isNew && ctx.Err() == nil {
			r.Logger.Warn("failed to reconcile placements with EMCO; keeping them", "error", err.Error())
		}
		last = err
	}
	return nil
}

func (r *Reconciler) reconcileAll(ctx context.Context) error {
	groups := slices.Collect(r.Store.State().List(intent.KindGroup, ""))
	groups = slices.DeleteFunc(groups, func(o *intent.Object) bool { return len(o.GroupSpec().AppContexts) == 0 })
	if len(groups) == 0 {
		return nil
	}
	client, err := r.Etcd.connect(ctx)
	if err != nil {
		return fmt.Errorf("connect to the orchestrator's etcd: %w", err)
	}
	defer client.Close()

	var errs []error
	for _, group := range groups {
		if err := r.reconcile(ctx, client, group); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", document.Name(group.Path), err))
		}
	}
	return errors.Join(errs...)
}

// reconcile removes the finished app contexts of a group, and the placements that the remaining ones don't need.
// It also marks the remaining app contexts that are replaced.
func (r *Reconciler) reconcile(ctx context.Context, client clientv3.KV, group *intent.Object) error {
	reading, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()

	var remaining []v1.AppContext
	for _, c := range group.GroupSpec().AppContexts {
		stage, err := readStage(reading, client, group.Path, c, r.Now().Sub(group.Metadata.UpdatedAt), r.isTracked)
		if err != nil {
			return err
		}
		c.Replaced = c.Replaced || stage == replaced // only a rollback, which EMCO reports, restores an app context
		if stage != finished {
			remaining = append(remaining, c)
		}
	}
	if slices.Equal(remaining, group.GroupSpec().AppContexts) {
		return nil
	}

	var needed []intent.Placement
	for _, c := range remaining {
		app, err := readAppContext(reading, client, c.ID)
		if err != nil {
			return err
		}
		if app.group != group.Path {
			return fmt.Errorf("app context %s belongs to another group", c.ID)
		}
		needed = unitePlacements(needed, app.placements)
	}
	return r.narrow(ctx, group, remaining, needed)
}

// isTracked reports whether the group of an app context lists it, and therefore contains its placements.
func (r *Reconciler) isTracked(app *appContext) bool {
	group := r.Store.State().Get(app.group)
	return group != nil && indexOfContext(group.GroupSpec(), app.id) >= 0
}

var errGroupChanged = errors.New("the group has changed")

// narrow writes the result of reconcile, unless the group has changed since it was read.
func (r *Reconciler) narrow(ctx context.Context, group *intent.Object, remaining []v1.AppContext, needed []intent.Placement) error {
	author := *access.Unrestricted
	author.Name = "emco-reconciler"
	writes := pipeline.Pipeline{Store: r.Store, Now: r.Now}
	_, err := writes.Submit(ctx, pipeline.Caller{Identity: &author}, func(st *state.State) (rules.Command, error) {
		if current := st.Get(group.Path); current == nil || current.Revision() != group.Revision() {
			return rules.Command{}, errGroupChanged
		}
		spec := *group.GroupSpec()
		if len(remaining) < len(spec.AppContexts) {
			spec.Placements = narrowPlacements(st, spec.Placements, needed)
		}
		spec.AppContexts = remaining
		next := &intent.Object{Path: group.Path, Metadata: group.Metadata, Spec: &spec}
		return pipeline.Transaction(intent.Op{Method: intent.Put, Path: group.Path, Object: next}), nil
	}, pipeline.Options{Consent: pipeline.Consent{ToAll: true}, SkipLint: true})
	if errors.Is(err, errGroupChanged) {
		return nil
	}
	return err
}

// A stage is the position of an app context in its life cycle.
type stage int

const (
	inUse    stage = iota
	replaced       // calls belong to its successor, but its pods may still be running
	finished       // no pod depends on its placements
)

// readStage returns the stage of an app context of group. age is the time since the group last changed.
func readStage(
	ctx context.Context,
	client clientv3.KV,
	group intent.Path,
	c v1.AppContext,
	age time.Duration,
	isTracked func(*appContext) bool,
) (stage, error) {
	event, err := readLastEvent(ctx, client, c.ID)
	switch {
	case err != nil:
		return inUse, err
	case event.isDone("Terminate"):
		return finished, nil
	case event.is("UpdateDelete"):
		return readStageOfUpdate(ctx, client, group, event, isTracked)
	case event != nil:
		return inUse, nil
	case c.Active: // etcd may have lost its data
		return inUse, fmt.Errorf("rsync's queue for app context %s not found", c.ID)
	}

	_, err = readAppContext(ctx, client, c.ID)
	if errors.Is(err, errNoAppContext) {
		return finished, nil
	}
	if err != nil || age < abandonAfter {
		return inUse, err
	}
	status, err := client.Get(ctx, "/context/"+c.ID+"/status/") // an rsync without a queue may have installed the apps
	if err != nil || len(status.Kvs) > 0 {
		return inUse, err
	}
	return finished, nil
}

// readStageOfUpdate returns the stage of an app context of group whose last event is deletion, an UpdateDelete.
//
// rsync deletes the pods that the successor doesn't take over while it installs the successor. An offline
// cluster can delay either task for days, so calls move to the successor as soon as one of them is done.
func readStageOfUpdate(
	ctx context.Context,
	client clientv3.KV,
	group intent.Path,
	deletion *rsyncEvent,
	isTracked func(*appContext) bool,
) (stage, error) {
	isDeleted := true // only pods that the successor takes over remain

	// The successor may itself have been replaced or terminated since.
	for seen := map[string]bool{}; deletion.is("UpdateDelete") && !seen[deletion.UCID]; {
		seen[deletion.UCID] = true
		isDeleted = isDeleted && deletion.isDone("UpdateDelete")
		successor, err := readAppContext(ctx, client, deletion.UCID)
		if err != nil {
			return inUse, err
		}
		event, err := readLastEvent(ctx, client, successor.id)
		if err != nil {
			return inUse, err
		}

		isInstalled := event.isDone("Update")
		switch {
		case isDeleted && event.isDone("Terminate"):
			return finished, nil
		case !event.is("Update") || !isTracked(successor):
			deletion = event
		case isDeleted && (isInstalled || successor.group == group):
			// within a group, the same policies cover the pods that still await the update
			return finished, nil
		case isDeleted || isInstalled:
			return replaced, nil
		default:
			return inUse, nil
		}
	}
	return inUse, nil
}
