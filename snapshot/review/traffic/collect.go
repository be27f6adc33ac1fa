package traffic

import (
	"cmp"
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
)

// AddUnits collects the calls of units, once per unit. Only services and external services have calls.
func (s *Builder) AddUnits(ctx context.Context, units []intent.Path) error {
	for _, path := range sorted.Unique(units) {
		if err := ctx.Err(); err != nil {
			return err
		}
		unit := s.State.Get(path)
		if unit == nil {
			continue
		}
		switch unit.Kind() {
		case intent.KindService:
			s.addService(unit)
		case intent.KindExternalService:
			s.addExternalService(unit)
		}
		if s.Work > MaxWork {
			return ErrTooLarge
		}
	}
	return nil
}

func (s *Builder) addService(service *intent.Object) {
	spec := service.ServiceSpec()
	c := s.NewServiceCalls(service)
	c.To = s.AppNode(service.Path.Group(), spec.App)
	for client := range s.State.List(intent.KindClient, service.Path) {
		s.collectClient(c, client, spec.AllPorts())
	}
	c.addOthers(spec.AllPorts())
	if spec.IsExposed() {
		c.AddIngress()
	}
}

func (s *Builder) addExternalService(unit *intent.Object) {
	spec := unit.ExternalServiceSpec()
	from := s.AppNode(unit.Path.Group(), spec.App)
	to := s.otherNode(response.NodeHost, spec.Host)
	key := CallKey{From: from, To: to, Host: spec.Host, Port: spec.Port}
	for _, cluster := range s.DivisionOf(unit).Among(topology.ExternalServiceClusters(s.State, unit)) {
		if !s.CanSee(cluster, unit.Path) {
			continue
		}
		s.Work++

		gateway, canLeave := plan.EgressGateway(unit, s.State.Get(cluster))
		way := response.Way{Possible: canLeave}
		if gateway != nil {
			way.Gateways = []string{string(v1.Egress)}
			applied.AddUnevaluated(&way, s.UnevaluatedAtGateway(cluster, gateway)...)
		}
		app := applied.Pods{Cluster: cluster, Namespace: s.State.Namespace(unit.Path)}
		applied.AddUnevaluated(&way, s.UnevaluatedForHost(app, applied.HostUse{Host: spec.Host, RuleNamespace: app.Namespace})...)
		applied.AddUnevaluated(&way, s.UnevaluatedAtProxy(app, false)...)
		if !canLeave {
			way.Problems = []string{"the cluster has no usable egress gateway"}
		}

		tls := v1.TLSDisable
		if spec.OriginatesTLS() {
			tls = v1.TLSMode(spec.TLS.Mode) // SIMPLE or MUTUAL
		}
		way.Routes = []response.Route{{Shares: []response.Share{{Weight: 100, Clusters: [][]string{}, TLS: tls}}}}

		reason := cmp.Or(plan.ExternalCallRejection(s.State, unit, s.State.Get(cluster)), plan.CredentialRejection(s.State, unit))
		if reason != "" {
			way.Possible = false
			way.Problems = append(way.Problems, reason)
		}
		if topology.IsLeftOut(s.State, unit, topology.WholeIntent, cluster) {
			way.Possible = false
			way.Problems = append(way.Problems, "the external service is omitted because of a conflict")
		}
		s.add(key, unit.Path, spec.Protocol, cluster, way)
	}
}
