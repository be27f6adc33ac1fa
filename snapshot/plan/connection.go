package plan

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// ConnectionSettings holds the fields of a service that Istio copies into the callers' listeners for non-HTTP ports.
// Callers close their connections when one of the fields changes.
type ConnectionSettings struct {
	Split          []v1.Split
	IdleTimeout    time.Duration
	HashesSourceIP bool
}

// ConnectionSettingsOf returns the settings of the service svc, or nil if it has no TCP or TLS port.
func ConnectionSettingsOf(st *state.State, svc *intent.Object) *ConnectionSettings {
	if !hasConnectionPort(svc.ServiceSpec().AllPorts()) {
		return nil
	}
	services := topology.IntentsOfService(st, svc)
	s := &ConnectionSettings{Split: connectionRule(RoutingRules(st, services)).Spec.Split}
	if policy := intent.MergeServiceSpecs(services).TrafficPolicy; policy != nil {
		s.IdleTimeout, _ = time.ParseDuration(policy.IdleTimeout) // 0 if the field is omitted
		if lb := policy.LoadBalancing; lb != nil && lb.ConsistentHash != nil {
			s.HashesSourceIP = lb.ConsistentHash.UseSourceIP
		}
	}
	return s
}

// A CallerPort is a service's port, as called from one namespace.
type CallerPort struct {
	Namespace string
	Port      int
}

// ConnectionRoutes returns the generated routes for the clients' connections to the global name and the alias. A port
// that needs no route has an empty list.
func (r *CallerRoutes) ConnectionRoutes() map[CallerPort][]ConnectionRoute {
	out := map[CallerPort][]ConnectionRoute{}
	for _, e := range r.plan.Entries {
		for _, port := range r.plan.Ports {
			out[CallerPort{e.VisibleTo, port.Port}] = nil
		}
		for _, table := range []*RouteTable{e.Routes, e.AliasRoutes} {
			if table == nil {
				continue
			}
			for _, route := range table.Connections {
				key := CallerPort{e.VisibleTo, route.Port}
				out[key] = append(out[key], route)
			}
		}
	}
	return out
}
