package emcotest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/api/contextupdatepb"
)

// Group is the orchestrator's view of a deployment intent group.
type Group struct {
	Project, CompositeApp, Version, Name string
	Namespace                            string              // the namespace of its logical cloud
	Intent                               string              // the intent name that is passed to the controller
	Clusters                             map[string][]string // PROVIDER+CLUSTER by app

	contexts []string // the IDs of its app contexts, with the current one last
}

// Orchestrator instantiates, updates and terminates deployment intent groups. An operation only queues the work for
// rsync: see [Orchestrator.Sync].
type Orchestrator struct {
	etcd       *clientv3.Client
	controller contextupdatepb.ContextupdateClient
	lastID     int
	queues     map[string][]*event // rsync's queues, by app context

	// FailAfterCall makes an operation fail after the controller has accepted it, as a migration to an unapproved group does.
	// The new app context stays in etcd.
	FailAfterCall bool

	// Events holds the message of each PostEvent response. EMCO only logs these messages.
	Events []string
}

// ErrAfterCall is the error of an operation with FailAfterCall.
var ErrAfterCall = errors.New("the orchestrator failed after it had called its controllers")

// New returns an orchestrator that uses etcd and calls one controller.
func New(etcd *clientv3.Client, controller grpc.ClientConnInterface) *Orchestrator {
	return &Orchestrator{
		etcd:       etcd,
		controller: contextupdatepb.NewContextupdateClient(controller),
		queues:     map[string][]*event{},
		lastID:     4_800_000_000_000_000_000,
	}
}

// Instantiate installs a group. If the controller refuses, it installs nothing.
func (o *Orchestrator) Instantiate(ctx context.Context, g *Group) error {
	if err := o.replaceContext(ctx, g, "<nil>"); err != nil {
		return err
	}
	return o.postEvent(ctx, g, contextupdatepb.EventType_INSTANTIATE)
}

// Update updates an installed group to match g.Clusters.
func (o *Orchestrator) Update(ctx context.Context, g *Group) error {
	if err := o.replaceContext(ctx, g, g.contexts[len(g.contexts)-1]); err != nil {
		return err
	}
	return o.postEvent(ctx, g, contextupdatepb.EventType_UPDATE)
}

// Migrate replaces the installed group from with the group to.
func (o *Orchestrator) Migrate(ctx context.Context, from, to *Group) error {
	if err := o.replaceContext(ctx, to, from.contexts[len(from.contexts)-1]); err != nil {
		return err
	}
	return o.postEvent(ctx, to, contextupdatepb.EventType_UPDATE)
}

// Rollback returns an installed group to its previous app context.
func (o *Orchestrator) Rollback(ctx context.Context, g *Group) error {
	from, to := g.contexts[len(g.contexts)-1], g.contexts[len(g.contexts)-2]
	g.contexts = append(g.contexts, to)
	if err := o.enqueueUpdate(ctx, from, to); err != nil {
		return err
	}
	return o.postEvent(ctx, g, contextupdatepb.EventType_UPDATE)
}

// Terminate uninstalls a group.
func (o *Orchestrator) Terminate(ctx context.Context, g *Group) error {
	answer, err := o.controller.TerminateAppContext(ctx, &contextupdatepb.TerminateRequest{AppContext: g.contexts[len(g.contexts)-1]})
	if err != nil {
		return err
	}
	if !answer.GetAppContextTerminated() {
		return fmt.Errorf("ContextUpdate Failed: %s", answer.GetAppContextTerminatedMessage())
	}
	if err := o.enqueue(ctx, g.contexts[len(g.contexts)-1], "Terminate", ""); err != nil {
		return err
	}
	return o.postEvent(ctx, g, contextupdatepb.EventType_TERMINATE)
}

// replaceContext creates a new app context for g and calls the controller. It deletes the app context if the
// controller refuses it.
func (o *Orchestrator) replaceContext(ctx context.Context, g *Group, earlier string) error {
	o.lastID++
	id := strconv.Itoa(o.lastID)
	if err := o.writeContext(ctx, id, g); err != nil {
		return err
	}
	answer, err := o.controller.UpdateAppContext(ctx, &contextupdatepb.ContextUpdateRequest{
		AppContext:           id,
		IntentName:           g.Intent,
		UpdateFromAppContext: earlier,
	})
	if err == nil && !answer.GetAppContextUpdated() {
		err = fmt.Errorf("ContextUpdate Failed: %s", answer.GetAppContextUpdateMessage())
	}
	if err != nil {
		_, _ = o.etcd.Delete(ctx, "/context/"+id+"/", clientv3.WithPrefix()) // EMCO ignores this error, too
		return err
	}
	if o.FailAfterCall {
		return ErrAfterCall
	}

	g.contexts = append(g.contexts, id)
	if earlier == "<nil>" {
		return o.enqueue(ctx, id, "Instantiate", "")
	}
	return errors.Join(o.writeStatusKeys(ctx, g), o.enqueueUpdate(ctx, earlier, id))
}

// writeContext writes an app context as EMCO does: each value is JSON.
func (o *Orchestrator) writeContext(ctx context.Context, id string, g *Group) error {
	root := "/context/" + id + "/"
	values := map[string]any{
		root: id,
		root + "meta/": map[string]any{
			"Project":               g.Project,
			"CompositeApp":          g.CompositeApp,
			"Version":               g.Version,
			"Release":               "r1",
			"DeploymentIntentGroup": g.Name,
			"Namespace":             g.Namespace,
			"Level":                 "0",
			"ChildContextIDs":       nil,
			"LogicalCloud":          "default",
			"LogicalCloudNamespace": "",
			"LogicalCloudLevel":     "",
		},
		root + "app/instruction/order/":     `{"apporder":[]}`,
		root + "app/instruction/dependency": `{"appdependency":{}}`,
	}
	for app, clusters := range g.Clusters {
		values[root+"app/"+app+"/"] = app
		for _, cluster := range clusters {
			at := root + "app/" + app + "/cluster/" + cluster + "/"
			values[at] = cluster
			values[at+"!@#metaGrp/"] = "1"
			values[at+"resource/"+app+"+Deployment/"] = "kind: Deployment"
			values[at+"resource/"+app+"+Service/"] = "kind: Service"
			values[at+"resource/instruction/order/"] = `{"resorder":[]}`
		}
	}
	return o.put(ctx, values)
}

func (o *Orchestrator) put(ctx context.Context, values map[string]any) error {
	for key, value := range values {
		text, err := json.Marshal(value)
		if err != nil {
			return err
		}
		if _, err := o.etcd.Put(ctx, key, string(text)); err != nil {
			return err
		}
	}
	return nil
}

func (o *Orchestrator) postEvent(ctx context.Context, g *Group, event contextupdatepb.EventType) error {
	answer, err := o.controller.PostEvent(ctx, &contextupdatepb.PostEventRequest{
		AppContext: g.contexts[len(g.contexts)-1],
		EventType:  event,
	})
	if err != nil {
		return err
	}
	if !answer.GetSuccess() {
		return fmt.Errorf("PostEvent Failed: %s", answer.GetPostEventMessage())
	}
	o.Events = append(o.Events, answer.GetPostEventMessage())
	return nil
}
