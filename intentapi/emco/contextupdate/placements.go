package contextupdate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
)

// group is a deployment intent group in the REST API.
type group struct {
	Metadata intent.Metadata  `json:"metadata"`
	Spec     intent.GroupSpec `json:"spec"`
}

// placementChange is a change of where the apps of a group run.
type placementChange struct {
	path     intent.Path
	old, new []intent.Placement
	group    group // as it is now
}

// planPlacements returns the change that makes a group's placements match an app
// context. There is none if they are the same.
func (a *api) planPlacements(ctx context.Context, app *appContext) ([]*placementChange, error) {
	path := app.group.Path()
	var g group
	if err := a.call(ctx, http.MethodGet, string(path), nil, &g); isNotFound(err) {
		return nil, fmt.Errorf("there is no %s in Meshwright: create it there, with its traffic intents, before you instantiate it", path)
	} else if err != nil {
		return nil, err
	}
	if g.Spec.Namespace != app.namespace {
		return nil, fmt.Errorf("the orchestrator installs the apps in the namespace %q, but in Meshwright %s has the namespace %q: change its spec.namespace", app.namespace, path, g.Spec.Namespace)
	}
	return planChange(path, g, app.placements), nil
}

// planRemoval returns the change that leaves a group without placements. There is none
// if it has none, or does not exist.
func (a *api) planRemoval(ctx context.Context, app *appContext) ([]*placementChange, error) {
	var g group
	if err := a.call(ctx, http.MethodGet, string(app.group.Path()), nil, &g); isNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return planChange(app.group.Path(), g, nil), nil
}

func planChange(path intent.Path, g group, placements []intent.Placement) []*placementChange {
	for i := range placements { // the context does not have the names and data planes of the placements
		if k := slices.IndexFunc(g.Spec.Placements, func(p intent.Placement) bool { return p.App == placements[i].App }); k >= 0 {
			placements[i].PlacementIntent, placements[i].DataPlane = g.Spec.Placements[k].PlacementIntent, g.Spec.Placements[k].DataPlane
		}
	}
	if len(placements) == len(g.Spec.Placements) && (len(placements) == 0 || reflect.DeepEqual(placements, g.Spec.Placements)) {
		return nil
	}
	return []*placementChange{{path: path, old: g.Spec.Placements, new: placements, group: g}}
}

func isNotFound(err error) bool {
	var p *problem.Problem
	return errors.As(err, &p) && p.Status == http.StatusNotFound
}

// checkTrafficGroup returns an error if a group does not have the traffic group intent
// that the orchestrator names.
func (a *api) checkTrafficGroup(ctx context.Context, app *appContext, name string) error {
	path := string(app.group.Path()) + "/traffic-group-intents/" + name
	if _, _, err := intent.ParsePath(path); err != nil {
		return err
	}
	err := a.call(ctx, http.MethodGet, path, nil, nil)
	if isNotFound(err) {
		return fmt.Errorf("there is no %s in Meshwright: create it there, or correct its name in the intents of the deployment intent group", path)
	}
	return err
}

// operation is one of a transaction.
type operation struct {
	Method  string      `json:"method"`
	Path    intent.Path `json:"path"`
	Body    group       `json:"body"`
	IfMatch string      `json:"ifMatch"`
}

// commit carries out changes together, or none if a group was changed since it was read.
func (a *api) commit(ctx context.Context, changes []*placementChange) error {
	if len(changes) == 0 {
		return nil
	}
	var body struct {
		Operations []operation `json:"operations"`
	}
	for _, c := range changes {
		c.group.Spec.Placements = c.new
		body.Operations = append(body.Operations, operation{http.MethodPut, c.path, c.group, c.group.Metadata.ResourceVersion})
	}
	var done response.Transaction
	// The orchestrator has moved the apps itself, and has no way to confirm that.
	if err := a.call(ctx, http.MethodPost, "/v2/transactions?confirm=true", body, &done); err != nil {
		return err
	}
	for i, c := range changes {
		c.group.Metadata = done.Results[i].Object.Metadata
	}
	return nil
}

// undoTimeout bounds the time to undo a change, also when the caller waits no longer.
const undoTimeout = 5 * time.Second

// undo gives the groups the placements back that they had before commit.
func (a *api) undo(ctx context.Context, changes []*placementChange) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	for _, c := range changes {
		c.old, c.new = c.new, c.old
	}
	return a.commit(ctx, changes)
}

// describeDelivery waits until the configuration of a group is generated, and says how
// far its delivery has come. It returns an error if a cluster does not get all of it.
func (a *api) describeDelivery(ctx context.Context, app *appContext) (string, error) {
	path := app.group.Path()
	var report response.IntentStatus
	if err := a.call(ctx, http.MethodGet, string(path)+"/status", nil, &report); err != nil {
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
