package health

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// A severity says how a failed call counts toward an alert. See docs/design/alerts.md.
type severity int

// Valid values of [severity], the gravest last.
const (
	severityNone severity = iota
	severityWarning
	severityOutage
)

// severity classifies a call, whether or not the cluster's health excuses it.
func (c *failedCall) severity() severity {
	isExpected := c.Reason == intent.FailureAudited || c.Reason == intent.FailureInjected
	if !c.IsPersistent || isExpected {
		return severityNone
	}

	isDeclared := c.allowedBy != "" || c.isFromClient
	var isOutage, mayBeStranger bool
	switch c.Reason {
	case intent.FailureNoEndpoint, intent.FailureNoConnection:
		isOutage = true
		mayBeStranger = !c.Rate.IsFrequent
	case intent.FailureTimeout, intent.FailureReset, intent.FailureOverflow:
		isOutage = c.Rate.IsSevereOutage() && !c.mayBeProvoked()
		mayBeStranger = !c.Rate.IsSevereOutage()
	case intent.FailureNoRoute:
		isOutage = !c.IsIncoming
		mayBeStranger = true
	case intent.FailureHandshake:
		isOutage = !c.IsIncoming
		mayBeStranger = c.IsIncoming
	default:
		mayBeStranger = true
	}

	needsNoClient := c.isAtServer() && c.port != 0 && !mayBeStranger
	switch {
	case c.externalService != "":
		return severityWarning
	case !isDeclared && !needsNoClient:
		return severityNone
	case isOutage && !c.isToInstance:
		return severityOutage
	}
	return severityWarning
}

func (c *failedCall) isAtServer() bool { return c.IsIncoming || c.isAtIngress }

// A ServiceTally counts the clusters in which the calls to each service keep failing.
type ServiceTally struct {
	evaluator *Evaluator
	current   []intent.Path // the clusters whose facts are current
	services  map[serviceOfProject]*failingService
	isOnline  map[listKey]bool // many callers share a list of servers
}

// A serviceOfProject is a service, as the pods of one project see it. Each project has its own count, so that its records
// can't page another team.
type serviceOfProject struct{ service, project intent.Path }

type failingService struct {
	state            *state.State // as the first failing cluster sees it; a rollout may have deleted the service elsewhere
	callers, servers failingSide
}

// A failingSide holds the failing clusters at one end of a service's calls, in path order.
type failingSide struct {
	failing, outages []intent.Path
	hasOnlineServer  bool // the serving clusters of an outage are online, so none of them was merely switched off
}

// NewServiceTally returns an empty tally.
func (v *Evaluator) NewServiceTally() *ServiceTally {
	return &ServiceTally{evaluator: v, services: map[serviceOfProject]*failingService{}, isOnline: map[listKey]bool{}}
}

// Add counts a cluster. It must be called for all clusters, in path order.
func (t *ServiceTally) Add(r *Report) {
	if !r.isCurrent {
		return
	}
	t.current = append(t.current, r.cluster)
	isPersistent := func(c failedCall) bool { return c.IsPersistent }
	if !slices.ContainsFunc(r.calls, isPersistent) || ReportingOf(t.evaluator.state, r.cluster) == response.ReportingOff {
		return
	}

	for i := range r.calls {
		c := &r.calls[i]
		severity := c.severity()
		if severity == severityNone {
			continue
		}
		isServerOnline := t.areOnline(c.servers, r.cluster)
		if c.isToInstance && !isServerOnline {
			continue
		}

		side := t.sideOf(c, r.cluster)
		side.failing = appendOnce(side.failing, r.cluster)
		if severity == severityOutage {
			side.outages = appendOnce(side.outages, r.cluster)
			side.hasOnlineServer = side.hasOnlineServer || isServerOnline
		}
	}
}

// areOnline reports whether the servers have been connected for long enough that a failure in caller is not due to their
// absence.
func (t *ServiceTally) areOnline(servers []intent.Path, caller intent.Path) bool {
	if isLocal(caller, servers) {
		return true
	}
	key := keyOf(servers)
	if _, isKnown := t.isOnline[key]; !isKnown {
		t.isOnline[key] = t.evaluator.failureLevel(callGrace, servers...) == response.LevelError
	}
	return t.isOnline[key]
}

func (t *ServiceTally) sideOf(c *failedCall, cluster intent.Path) *failingSide {
	key := serviceOfProject{cmp.Or(c.externalService, c.service), c.reporter.group.Project()}
	if t.services[key] == nil {
		t.services[key] = &failingService{state: t.evaluator.state.ForCluster(cluster)}
	}
	if c.isAtServer() {
		return &t.services[key].servers
	}
	return &t.services[key].callers
}

func appendOnce(clusters []intent.Path, last intent.Path) []intent.Path {
	if len(clusters) > 0 && clusters[len(clusters)-1] == last {
		return clusters
	}
	return append(clusters, last)
}

// FailingServices returns the services whose calls keep failing: the outages first, and then by name.
func (t *ServiceTally) FailingServices() []response.FailingService {
	if len(t.services) == 0 {
		return nil
	}
	reporting := filter(t.current, func(cluster intent.Path) bool { return ReportingOf(t.evaluator.state, cluster).IsSetUp() })

	var outages, others []response.FailingService
	for key, s := range t.services {
		callers, servers := key.placements(s.state)
		f := response.FailingService{
			Service: serviceLabel(key.service), Project: key.project.Name(),
			Callers: s.callers.count(callers, reporting), Servers: s.servers.count(servers, reporting),
			Cluster: slices.Concat(s.servers.outages, s.callers.outages, s.servers.failing, s.callers.failing)[0].ClusterName(),
		}
		f.IsOutage = s.callers.isOutage(f.Callers, len(callers)) || s.servers.isOutage(f.Servers, len(servers))
		if f.IsOutage {
			outages = append(outages, f)
		} else {
			others = append(others, f)
		}
	}
	byName := func(a, b response.FailingService) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Project, b.Project))
	}
	slices.SortFunc(outages, byName)
	slices.SortFunc(others, byName)
	return append(outages, others...)
}

// placements returns the clusters on which the project has clients of the service, and those on which it runs the service.
func (k serviceOfProject) placements(st *state.State) (callers, servers []intent.Path) {
	service := st.Get(k.service)
	if service.Kind() == intent.KindExternalService {
		return st.ClustersOfApp(k.service.Group(), service.ExternalServiceSpec().App), nil
	}
	var lists [][]intent.Path
	for client := range st.List(intent.KindClient, k.service) {
		if intent.ClientGroup(client).Project() == k.project {
			lists = append(lists, st.ClientClusters(client))
		}
	}
	if k.service.Project() == k.project {
		servers = st.ServerClusters(service)
	}
	return state.UniteClusters(lists...), servers
}

func (s *failingSide) count(placed, reporting []intent.Path) response.FailingClusters {
	// During a rollout, a failing cluster may have other placements.
	all := state.UniteClusters(state.CommonClusters(placed, reporting), s.failing)
	return response.FailingClusters{Outage: len(s.outages), Warning: len(s.failing) - len(s.outages), Reporting: len(all)}
}

// isOutage reports whether the side's outages are worth a page. One cluster among several is never enough, because it may be
// stolen, or the only one that is online.
func (s *failingSide) isOutage(count response.FailingClusters, placed int) bool {
	needed := 2
	if placed <= 1 && s.hasOnlineServer {
		needed = 1
	}
	return count.Outage >= needed && 2*count.Outage >= count.Reporting
}

// serviceLabel names a service in metrics and logs. An external service includes its kind, because it may have the name of
// a service.
func serviceLabel(service intent.Path) string {
	if service.Kind() == intent.KindExternalService {
		return document.QualifiedName(service)
	}
	return document.FullName(service)
}
