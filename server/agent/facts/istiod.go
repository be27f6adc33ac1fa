package facts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

// istiod serves its debug pages on the container port with this name, or else on the default port.
const (
	monitoringPortName    = "http-monitoring"
	defaultMonitoringPort = 15014
)

// An IstiodPod is one replica of istiod.
type IstiodPod struct {
	ID      string // NAME.NAMESPACE, as in the replica's xDS node ID
	Address string // host:port of the monitoring port; "" unless the pod is ready and not terminating
}

func (v *view) readIstioPods(ctx context.Context) ([]*pod, error) {
	return watched[podObject](ctx, v, "pods", url.Values{"labelSelector": {"app in (istiod,ztunnel)"}})
}

// IstiodPods returns the istiod pods in namespace that have the labels in selector, sorted by ID. While the API
// server is unavailable, it returns the last known pods. It shares its watch with [Reader.Read].
func (r *Reader) IstiodPods(ctx context.Context, namespace, selector string) ([]IstiodPod, error) {
	if r.apiServer == nil {
		return nil, errors.New("the agent has no permissions in Kubernetes, so it can't find istiod's pods: specify --istiod")
	}
	v := &view{apiServer: r.apiServer, deadline: time.Now().Add(startTimeout), used: map[*watch]bool{}}
	pods, err := v.readIstioPods(ctx)
	if err != nil {
		if len(r.istiodPods) == 0 {
			return nil, fmt.Errorf("find istiod's pods: %w", err)
		}
		return r.istiodPods, nil
	}

	labels := selectorOf(intent.Workload{Selector: selector})
	r.istiodPods = nil
	for _, p := range pods {
		isIstiod := p != nil && p.istiod != nil
		if !isIstiod || p.namespace() != namespace || !labels.selects(p) {
			continue
		}
		found := IstiodPod{ID: p.id}
		if p.isReady && !p.isTerminating && p.ip != "" {
			port := cmp.Or(p.portNumber(intstr.FromString(monitoringPortName)), defaultMonitoringPort)
			found.Address = net.JoinHostPort(p.ip, strconv.Itoa(port))
		}
		r.istiodPods = append(r.istiodPods, found)
	}
	slices.SortFunc(r.istiodPods, func(a, b IstiodPod) int { return cmp.Compare(a.ID, b.ID) })
	return r.istiodPods, nil
}

// isIstiodDown reports whether there has been no sign of a working istiod for restartGrace. An istiod that runs
// outside the cluster has no pod, but responds to the agent or connects to it, unless the agent can't observe either.
func (r *Reader) isIstiodDown(pods []*pod, seen istiod.Observation, now time.Time) bool {
	isUp := func(p *pod) bool { return p.isReady || now.Before(p.startingUntil) }
	responds := seen.IsConnected || len(seen.Meshes) > 0
	isUnobservable := seen.IsBlind && len(pods) == 0
	mayBeUp := responds || isUnobservable || slices.ContainsFunc(pods, isUp)
	if r.istiodSeenAt.IsZero() || mayBeUp {
		r.istiodSeenAt = now
	}
	return now.Sub(r.istiodSeenAt) >= restartGrace
}
