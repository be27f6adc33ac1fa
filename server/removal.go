package server

import (
	"time"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// inUse holds the resources of one type that a client may still use, even though they may have been removed.
// Each field is a resource set that contains all resources needed for one purpose.
type inUse struct {
	// usedByRoutes holds the resources that the client's routes refer to. It is replaced by usedAfterRemoval
	// when the removal window closes. usedByLastRoutes holds the resources for the most recently sent routes.
	usedByRoutes, usedAfterRemoval, usedByLastRoutes *snapshot.ResourceSet

	// usedByHosts holds the resources that the client's hosts need. usedBySentHosts holds the resources for the
	// most recently sent hosts, which the client has not acknowledged yet. These are set only for Sidecars and
	// DestinationRules; nil means none.
	usedByHosts, usedBySentHosts *snapshot.ResourceSet
}

// all returns a set that provides everything that is in use.
func (u *inUse) all() *snapshot.ResourceSet {
	all := u.usedByRoutes
	for _, set := range []*snapshot.ResourceSet{u.usedBySentHosts, u.usedByHosts} {
		if set != nil {
			all = set.RetainFrom(all)
		}
	}
	return all
}

// removalWindow is the period during which a client keeps resources that only its old routes refer to. It opens
// when new routes are sent, and closes Config.RemovalDelay after the client has acknowledged them. The delay is
// needed because istiod takes a while to update its proxies, and the proxies remove Envoy clusters before they
// update routes.
type removalWindow struct {
	open       bool
	routesSent bool      // more routes were sent since it opened, so another window follows
	closesAt   time.Time // zero until the client has acknowledged the routes
}

// openRemovalWindow opens a removal window because the snapshot's routes are about to be sent, or because the
// snapshot changes the resources that the client's current routes use.
func (s *stream) openRemovalWindow(snap *snapshot.Snapshot) {
	for sub := range s.ordered(orderSidecars, orderHosts) {
		set := snap.XDSResources(sub.resourceType.ID)
		if s.removal.open {
			sub.usedAfterRemoval = set.RetainFrom(sub.usedAfterRemoval)
		} else {
			sub.usedAfterRemoval = set
		}
		sub.usedByLastRoutes = set
		s.setUsedByRoutes(sub, set.RetainFrom(sub.usedByRoutes))
	}
	if s.removal.open {
		s.removal.routesSent = true
	} else {
		s.removal = removalWindow{open: true}
	}
}

// hasResourcesForOldRoutes reports whether the client keeps anything for older routes.
func (s *stream) hasResourcesForOldRoutes() bool {
	for sub := range s.ordered(orderSidecars, orderHosts) {
		if sub.usedByRoutes != sub.usedByLastRoutes {
			return true
		}
	}
	return false
}

// releaseForRoutes releases the resources that no route of the client refers to any more.
// Each push starts with it.
func (s *stream) releaseForRoutes(snap *snapshot.Snapshot) {
	if !s.awaitsSubscriptions(orderEnd) {
		s.subscribeDeadline = time.Time{}
	}
	subscribed := false
	current := true
	for sub := range s.ordered(orderRoutes, orderRoutes) {
		subscribed = true
		current = current && sub.sent == snap.XDSResources(sub.resourceType.ID)
	}
	if !subscribed {
		if s.subscribeDeadline.IsZero() { // the client has no routes from this server
			for sub := range s.ordered(orderSidecars, orderHosts) {
				sub.inUse = inUse{usedByHosts: sub.usedByHosts, usedBySentHosts: sub.usedBySentHosts}
			}
		}
		return
	}
	for s.isRemovalScheduled() && !time.Now().Before(s.removal.closesAt) {
		for sub := range s.ordered(orderSidecars, orderHosts) {
			s.setUsedByRoutes(sub, sub.usedAfterRemoval)
			sub.usedAfterRemoval = sub.usedByLastRoutes
		}
		s.removal = removalWindow{open: s.removal.routesSent}
	}
	if !current {
		return
	}
	// The client's routes also match this snapshot. Check all types before releasing any, because a host that
	// the window retains still needs its DestinationRule and Sidecar.
	for sub := range s.ordered(orderSidecars, orderHosts) {
		set := snap.XDSResources(sub.resourceType.ID)
		if (s.removal.open && sub.usedByLastRoutes != set) || set.SwitchesToDNS(sub.usedByLastRoutes) {
			s.openRemovalWindow(snap)
			return
		}
	}
	if s.removal.open {
		return
	}
	for sub := range s.ordered(orderSidecars, orderHosts) {
		set := snap.XDSResources(sub.resourceType.ID)
		sub.usedAfterRemoval = set
		sub.usedByLastRoutes = set
		s.setUsedByRoutes(sub, set)
	}
}

// isRemovalScheduled reports whether the removal window is open and the time of its end
// is known. It sets that time once the client has acknowledged the routes.
func (s *stream) isRemovalScheduled() bool {
	if !s.removal.open || !s.removal.closesAt.IsZero() {
		return s.removal.open
	}
	for sub := range s.ordered(orderRoutes, orderRoutes) {
		if !sub.isAcked() {
			return false
		}
	}
	s.removal.closesAt = time.Now().Add(s.server.config.RemovalDelay)
	return true
}

// recordSentHosts records that the snapshot's hosts are about to be sent, which need
// its Sidecars and DestinationRules.
func (s *stream) recordSentHosts(snap *snapshot.Snapshot) {
	for sub := range s.ordered(orderSidecars, orderDestinationRules) {
		sub.usedBySentHosts = snap.XDSResources(sub.resourceType.ID).RetainFrom(sub.usedByRoutes)
		s.saveInUse(sub)
	}
}

// hasResourcesForOldHosts reports whether the client keeps Sidecars or DestinationRules that
// the snapshot does not have.
func (s *stream) hasResourcesForOldHosts(snap *snapshot.Snapshot) bool {
	for sub := range s.ordered(orderSidecars, orderDestinationRules) {
		if s.desired(sub, snap) != snap.XDSResources(sub.resourceType.ID) {
			return true
		}
	}
	return false
}

// releaseForHosts stops retaining the Sidecars and DestinationRules of hosts that the client no longer has. It
// reports whether a response is due as a result.
//
// Sidecars and DestinationRules are added before their hosts and removed after them. Without its
// DestinationRule, a host would be called in plaintext. Without its entry in the Sidecar, the host would be
// unknown to the proxy.
func (s *stream) releaseForHosts(snap *snapshot.Snapshot) (due bool) {
	hosts := s.subscriptionTo(resource.ServiceEntry)
	if hosts == nil || !hosts.isAcked() {
		return false
	}
	current := hosts.sent == s.desired(hosts, snap)
	for sub := range s.ordered(orderSidecars, orderDestinationRules) {
		if sub.usedBySentHosts != nil { // the client has acknowledged those hosts
			sub.usedByHosts = sub.usedBySentHosts
			sub.usedBySentHosts = nil
		}
		if current {
			sub.usedByHosts = snap.XDSResources(sub.resourceType.ID).RetainFrom(sub.usedByRoutes)
			s.saveInUse(sub)
			due = due || (sub.sent != s.desired(sub, snap) && s.canSend(sub, snap))
		}
	}
	return due
}

// scheduleWakeUp schedules another push for when the current wait ends, in case no change or request triggers a
// push earlier.
func (s *stream) scheduleWakeUp() {
	var at time.Time
	switch {
	case s.pushAgain:
		s.pushAgain = false
		at = time.Now()
	case !s.subscribeDeadline.IsZero():
		at = s.subscribeDeadline
	case s.hasResourcesForOldRoutes() && s.isRemovalScheduled():
		at = s.removal.closesAt
	}
	if end := s.warmUp.endsAt; !end.IsZero() && (at.IsZero() || end.Before(at)) {
		at = end
	}
	if !at.IsZero() {
		s.wakeUpAt(at)
	}
}
