package facts

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// createGrace is how long a controller may take to create its first pod.
const createGrace = 30 * time.Second

// controllerKinds are the kinds that keep pods running. Deployments and Argo Rollouts do so through ReplicaSets.
var controllerKinds = []string{"daemonset", "replicaset", "statefulset"}

// controllerObject contains the fields of the [controllerKinds] that facts depend on.
type controllerObject struct {
	header
	Spec struct {
		Replicas int
		Template struct {
			Metadata struct{ Labels map[string]string }
		}
	}
	Status struct{ Replicas, DesiredNumberScheduled, CurrentNumberScheduled int }
}

// stalledController is the summary of a controller that should have pods, but has none.
type stalledController struct {
	name   string
	labels labelSet
}

// summary returns nil unless the controller is stalled. The status of a StatefulSet counts a pod that is still
// terminating, which the controller can't replace yet.
func (o controllerObject) summary() *stalledController {
	wanted := o.Spec.Replicas + o.Status.DesiredNumberScheduled
	existing := o.Status.Replicas + o.Status.CurrentNumberScheduled
	if wanted == 0 || existing > 0 || o.Metadata.DeletionTimestamp != "" {
		return nil
	}
	return &stalledController{o.Metadata.Name, newSelector(o.Spec.Template.Metadata.Labels).labelSet()}
}

// stallTracker tells a service whose pods can't be created from a service that is scaled to zero.
type stallTracker struct {
	since map[intent.Workload]time.Time
}

// addStalledControllers updates the facts of the services that have no pods. It watches the controllers of a
// namespace only while the namespace has such a service.
func (t *stallTracker) addStalledControllers(ctx context.Context, v *view, workloads []intent.WorkloadFacts, now time.Time) (err error) {
	stalled := map[string][]stalledController{}
	since := map[intent.Workload]time.Time{}
	for i := range workloads {
		f := &workloads[i]
		w := workloads[i].Workload
		if w.Service == "" || w.IsGateway || len(f.Pods) > 0 {
			continue
		}
		if _, isRead := stalled[w.Namespace]; !isRead {
			list, readErr := v.readStalledControllers(ctx, w.Namespace)
			stalled[w.Namespace] = list
			err = cmp.Or(err, readErr)
		}
		list := stalled[w.Namespace]
		s := selectorOf(w)
		if j := slices.IndexFunc(list, func(c stalledController) bool { return s.matches(c.labels) }); j >= 0 {
			since[w] = cmp.Or(t.since[w], now)
			f.StalledController = list[j].name
			f.IsStarting = now.Sub(since[w]) < createGrace
		}
	}
	t.since = since
	return err
}

// readStalledControllers returns the stalled controllers of a namespace, sorted by their names, which include the kind.
func (v *view) readStalledControllers(ctx context.Context, namespace string) (out []stalledController, err error) {
	for _, kind := range controllerKinds {
		list, watchErr := watched[controllerObject](ctx, v, "/apis/apps/v1/namespaces/"+namespace+"/"+kind+"s", nil)
		err = cmp.Or(err, watchErr)
		for _, c := range list {
			if c != nil {
				out = append(out, stalledController{kind + "/" + c.name, c.labels})
			}
		}
	}
	slices.SortFunc(out, func(a, b stalledController) int { return cmp.Compare(a.name, b.name) })
	return out, err
}
