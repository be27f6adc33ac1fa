package server

import (
	"iter"
	"time"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// pushOrder is a type's position in the order of a push. Types in later positions refer to types in earlier
// positions. See "Make before break" in DESIGN.md.
type pushOrder int

const (
	unordered             pushOrder = iota // neither refers to other types nor is referred to
	orderFilters                           // policies on paths depend on them
	orderPolicies                          // who may call the workloads
	orderSidecars                          // which hosts the proxies know
	orderDestinationRules                  // how hosts are called
	orderHosts                             // hosts and gateways
	orderRoutes                            // refer to hosts, subsets and gateways
	orderEnd                               // after all ordered types
)

var pushOrders = [len(resource.Types)]pushOrder{
	resource.EnvoyFilter:           orderFilters,
	resource.PeerAuthentication:    orderPolicies,
	resource.RequestAuthentication: orderPolicies,
	resource.AuthorizationPolicy:   orderPolicies,
	resource.Sidecar:               orderSidecars,
	resource.DestinationRule:       orderDestinationRules,
	resource.ServiceEntry:          orderHosts,
	resource.Gateway:               orderHosts,
	resource.VirtualService:        orderRoutes,
}

func (s *subscription) order() pushOrder {
	if s.resourceType == nil {
		return unordered
	}
	return pushOrders[s.resourceType.ID]
}

// sortKey sorts the subscriptions of a stream. Unordered types come last.
func (s *subscription) sortKey() pushOrder {
	if s.order() == unordered {
		return orderEnd
	}
	return s.order()
}

// ordered yields the subscriptions whose position is between first and last, inclusive.
func (s *stream) ordered(first, last pushOrder) iter.Seq[*subscription] {
	return func(yield func(*subscription) bool) {
		for _, sub := range s.subscriptions {
			if o := sub.order(); first <= o && o <= last && !yield(sub) {
				return
			}
		}
	}
}

// canSend reports whether the next response for a subscription may be sent now.
func (s *stream) canSend(sub *subscription, snap *snapshot.Snapshot) bool {
	if sub.awaitingACK && s.mustAwaitACK(sub, snap) {
		return false
	}
	if sub.order() == unordered {
		return true
	}
	if sub.nonce == "" && s.awaitsSubscriptions(sub.order()) {
		return false
	}
	if sub.order() == orderRoutes && s.warmUp.isActive() {
		return false
	}
	for earlier := range s.ordered(orderFilters, sub.order()-1) {
		if !s.isInPlace(earlier, snap) {
			return false
		}
	}
	return true
}

// mustAwaitACK reports whether a subscription's next response must wait until the client has answered the
// previous response. While removed resources are being retained, routes and hosts wait in both protocols,
// because frequent changes would otherwise retain more and more resources.
func (s *stream) mustAwaitACK(sub *subscription, snap *snapshot.Snapshot) bool {
	return s.protocol.waitsForACK ||
		sub.order() == orderRoutes && s.hasResourcesForOldRoutes() ||
		sub.resourceType.ID == resource.ServiceEntry && s.hasResourcesForOldHosts(snap)
}

// isInPlace reports whether the client has the resources of sub, which later types refer to. A delta client may
// reject a response, so it must have acknowledged the response. A state-of-the-world client applies all
// responses in the order in which they are sent.
func (s *stream) isInPlace(sub *subscription, snap *snapshot.Snapshot) bool {
	return sub.sent == s.desired(sub, snap) && !sub.rejected && (!sub.awaitingACK || !s.protocol.waitsForACK)
}

// awaitsSubscriptions reports whether the client may still subscribe to a type whose position is earlier than
// before. A client subscribes to all types at about the same time, in any order.
func (s *stream) awaitsSubscriptions(before pushOrder) bool {
	if s.subscribeDeadline.IsZero() || !time.Now().Before(s.subscribeDeadline) {
		return false
	}
	var subscribed [len(resource.Types)]bool
	for sub := range s.ordered(orderFilters, before-1) {
		subscribed[sub.resourceType.ID] = true
	}
	for id, order := range pushOrders {
		if orderFilters <= order && order < before && !subscribed[id] {
			return true
		}
	}
	return false
}
