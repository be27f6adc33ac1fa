package emcotest

import (
	"context"
	"errors"
)

// An event is an element of rsync's queue for an app context.
type event struct {
	Event  string `json:"event"`
	UCID   string `json:"uCID,omitempty"`
	Status string `json:"status"`
}

var statusAfter = map[string]string{
	"Instantiate":  "Instantiated",
	"Update":       "Instantiated",
	"UpdateDelete": "Updated",
	"Terminate":    "Terminated",
}

// Sync completes the queued work for groups. Until it is called, rsync behaves as if it can't reach their
// clusters.
func (o *Orchestrator) Sync(ctx context.Context, groups ...*Group) (err error) {
	for _, g := range groups {
		for _, id := range g.contexts {
			status := map[string]string{}
			for _, e := range o.queues[id] {
				e.Status = "Done"
				status["Status"] = statusAfter[e.Event]
			}
			root := "/context/" + id + "/"
			err = errors.Join(err, o.writeQueue(ctx, id), o.put(ctx, map[string]any{
				root + "status/": status, root + "rsync/state/CurrentState/": status, root + "rsync/state/DesiredState/": status,
			}))
		}
	}
	return err
}

// SyncOnly completes the queued events with the given name, and leaves the others pending, as rsync does if they
// need a cluster that is offline.
func (o *Orchestrator) SyncOnly(ctx context.Context, name string) (err error) {
	for id, queue := range o.queues {
		for _, e := range queue {
			if e.Event == name {
				e.Status = "Done"
			}
		}
		err = errors.Join(err, o.writeQueue(ctx, id))
	}
	return err
}

func (o *Orchestrator) enqueueUpdate(ctx context.Context, from, to string) error {
	return errors.Join(o.enqueue(ctx, to, "Update", from), o.enqueue(ctx, from, "UpdateDelete", to))
}

func (o *Orchestrator) enqueue(ctx context.Context, id, name, other string) error {
	o.queues[id] = append(o.queues[id], &event{Event: name, UCID: other, Status: "Pending"})
	return o.writeQueue(ctx, id)
}

func (o *Orchestrator) writeQueue(ctx context.Context, id string) error {
	return o.put(ctx, map[string]any{"/context/" + id + "/rsync/AppContextEventQueue/": map[string]any{"AcQueue": o.queues[id]}})
}

// writeStatusKeys adds a group's current clusters to its first app context, where rsync keeps the status of all later ones.
func (o *Orchestrator) writeStatusKeys(ctx context.Context, g *Group) error {
	values := map[string]any{}
	for app, clusters := range g.Clusters {
		for _, cluster := range clusters {
			at := "/context/" + g.contexts[0] + "/app/" + app + "/cluster/" + cluster + "/"
			values[at] = cluster
			values[at+"reference/"] = g.contexts[len(g.contexts)-1]
			values[at+"resource/"+app+"+Deployment/status/"] = map[string]string{"Status": "Applied"}
		}
	}
	return o.put(ctx, values)
}
