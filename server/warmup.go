package server

import (
	"time"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// maxWarmUps limits how long routes are delayed while more destinations keep being added, as a multiple of
// Config.WarmUpDelay.
const maxWarmUps = 5

// warmUp is the period during which routes to a new host or subset are delayed. istiod pushes Envoy clusters
// and routes together. Envoy uses a route immediately, but can use a cluster only after it has fetched the
// cluster's endpoints. Calls in between would fail with 503.
type warmUp struct {
	startedAt time.Time // zero while no routes wait
	endsAt    time.Time // zero until the client has acknowledged the destinations, except for first routes
}

// updateWarmUp starts, extends or ends the warm-up. Each push calls it before it sends anything.
func (s *stream) updateWarmUp(snap *snapshot.Snapshot) {
	delay := s.server.config.WarmUpDelay
	routes := s.subscriptionTo(resource.VirtualService)
	hosts := s.subscriptionTo(resource.ServiceEntry)
	rules := s.subscriptionTo(resource.DestinationRule)
	if delay > 0 && s.previous != nil {
		s.updateFirstWarmUp(snap, hosts, rules)
		return
	}
	for _, sub := range [...]*subscription{routes, hosts, rules} {
		if delay == 0 || sub == nil || sub.sent == nil {
			s.warmUp = warmUp{}
			return
		}
	}
	now := time.Now()
	w := &s.warmUp
	switch {
	case routes.sent == snap.XDSResources(resource.VirtualService):
		*w = warmUp{}
	case w.startedAt.IsZero():
		if snap.RoutesToNewDestination(routes.sent, hosts.sent, rules.sent) {
			w.startedAt = now
		}
	case now.Sub(w.startedAt) < (maxWarmUps-1)*delay && snap.RoutesToNewDestination(routes.sent, hosts.sent, rules.sent):
		w.endsAt = time.Time{}
	case w.endsAt.IsZero():
		if hosts.isAcked() && rules.isAcked() {
			w.endsAt = now.Add(delay)
		}
	case !now.Before(w.endsAt):
		*w = warmUp{}
	}
}

// updateFirstWarmUp is updateWarmUp for the first routes sent to a client that may have older routes. This
// warm-up always ends on time, regardless of the client's acknowledgments, because a starting istiod exits if
// it does not receive its routes.
func (s *stream) updateFirstWarmUp(snap *snapshot.Snapshot, hosts, rules *subscription) {
	now := time.Now()
	w := &s.warmUp
	delay := s.server.config.WarmUpDelay
	had := s.previous.XDSResources
	isAcked := func(sub *subscription) bool { return sub != nil && sub.sent != nil && sub.isAcked() }
	switch {
	case !w.isActive():
		if snap.RoutesToNewDestination(had(resource.VirtualService), had(resource.ServiceEntry), had(resource.DestinationRule)) {
			*w = warmUp{startedAt: now, endsAt: now.Add(maxWarmUps * delay)}
		}
	case !now.Before(w.endsAt):
		*w = warmUp{}
		s.previous = nil
	case isAcked(hosts) && isAcked(rules) && now.Add(delay).Before(w.endsAt):
		w.endsAt = now.Add(delay)
	}
}

// isActive reports whether routes are being delayed.
func (w warmUp) isActive() bool { return !w.startedAt.IsZero() }
