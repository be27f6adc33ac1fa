package facts

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// outageOf returns the outage of a proxy with the given replicas, or "" if a replica is ready.
func outageOf(replicas []*pod, now time.Time) intent.Outage {
	switch {
	case slices.ContainsFunc(replicas, func(p *pod) bool { return p.isReady }):
		return ""
	case slices.ContainsFunc(replicas, func(p *pod) bool { return now.Before(p.startingUntil) }):
		return intent.OutageStarting
	}
	return intent.OutageTotal
}

// waypointOutage checks the waypoint to which a workload's Service is attached. The installer attaches a Service
// only once its waypoint is ready, so a waypoint that has never started is not an outage.
func (n *namespace) waypointOutage(w intent.Workload, now time.Time) intent.Outage {
	s := n.services[w.Service]
	if s == nil {
		return ""
	}
	name, namespace := s.Metadata.Labels[waypointLabel], s.Metadata.Labels[waypointLabel+"-namespace"]
	isAttached := name != "" && name != "none"
	isInOtherNamespace := namespace != "" && namespace != w.Namespace
	if !isAttached || isInOtherNamespace {
		return ""
	}
	return outageOf(n.selectPods(newSelector(map[string]string{v1.GatewayNameLabel: name})), now)
}

// ztunnelOutage checks the ztunnels on the Kubernetes nodes of pods. It ignores pods that are not ready, so that a
// node that is shut down with all of its pods is not an outage.
func (c *cluster) ztunnelOutage(pods []*pod, now time.Time) intent.Outage {
	ztunnels := c.ztunnels
	if len(ztunnels) == 0 {
		ztunnels = c.otherZtunnels
	}
	has := map[intent.Outage]bool{}
	for _, p := range pods {
		if p.isReady && p.facts.DataPlane == v1.Ambient {
			has[outageOf(ztunnels[p.node], now)] = true
		} else if p.isReady {
			has[""] = true
		}
	}
	switch {
	case has[intent.OutageTotal] && len(has) == 1:
		return intent.OutageTotal
	case has[intent.OutageTotal]:
		return intent.OutagePartial
	case has[intent.OutageStarting]:
		return intent.OutageStarting
	}
	return ""
}
