package health

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// A severity says how a failed call counts toward an alert. See docs/design/evidence.md#alerts.
type severity int

// Valid values of [severity], the gravest last.
const (
	severityNone severity = iota
	severityWarning
	severityOutage
)

// severity classifies a call, whether or not the cluster's health excuses it. isDown says that no cluster can serve the call.
func (c *failedCall) severity(isDown bool) severity {
	isExpected := c.Reason == intent.FailureAudited || c.Reason == intent.FailureInjected
	isStrayTimeout := c.Reason == intent.FailureTimeout && !c.Rate.IsRaised && !c.Rate.IsSevere()
	if !c.IsPersistent || isExpected || isStrayTimeout {
		return severityNone
	}

	isDeclared := c.allowedBy != "" || c.isFromClient
	var isOutage, mayBeStranger bool
	switch c.Reason {
	case intent.FailureNoEndpoint, intent.FailureNoConnection:
		isOutage = c.Rate.IsFrequent || isDown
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

// isOftenRefused reports whether a proxy refuses at least ten calls a minute. That is an outage only if a finding explains it.
func (c *failedCall) isOftenRefused() bool {
	return c.symptoms(false)&(refused|noCertificate) != 0 && c.Rate.IsSevere()
}

// A ServiceTally counts the clusters in which the calls to each service keep failing, and finds the owners of the causes.
type ServiceTally struct {
	evaluator *Evaluator

	// Add fills these lists, in path order.
	current []intent.Path // the clusters whose facts are current
	offline []intent.Path // the clusters that are expected to be connected, but are not
	failing []*Report     // the current reports that may have something to count

	services  map[serviceOfProject]*failingService
	servers   map[serversKey]serversState // many callers share a list of servers
	isCounted map[failureKey]bool         // by countForOwners
	platform  map[ClusterOutage]bool
}

type failureKey struct {
	servers listKey
	failure
}

// A ClusterOutage is a fault of a cluster or its gateways that explains why calls to the cluster keep failing.
type ClusterOutage struct {
	Cluster intent.Path
	Check   string
}

type serversKey struct {
	listKey
	service intent.Path
}

// A serversState describes all clusters that a call can reach.
type serversState struct {
	areOnline bool // each has been connected for so long that the failures are not due to its absence
	areDown   bool // each is offline, or has no ready pod
	lackPods  bool // each is online, and has no ready pod
}

// A serviceOfProject is a service, as the pods of one project see it. Each project has its own count, so that its records
// can't page another team about a service that works.
type serviceOfProject struct{ service, project intent.Path }

type failingService struct {
	state            *state.State // as the first failing cluster sees it; a rollout may have deleted the service elsewhere
	callers, servers failingSide
	checks           []string // of the causes that the project owns
}

// A failingSide holds the failing clusters at one end of a service's calls, in path order.
type failingSide struct {
	failing, outages []intent.Path
	hasOnlineServer  bool // the serving clusters of an outage are online, so none of them was merely switched off
}

func (s *failingSide) add(cluster intent.Path, level severity) {
	s.failing = insertCluster(s.failing, cluster)
	if level == severityOutage {
		s.outages = insertCluster(s.outages, cluster)
	}
}

// insertCluster adds a cluster to a sorted list, unless it is already there.
func insertCluster(list []intent.Path, cluster intent.Path) []intent.Path {
	if i, isListed := slices.BinarySearch(list, cluster); !isListed {
		return slices.Insert(list, i, cluster)
	}
	return list
}

func hasCluster(sorted []intent.Path, cluster intent.Path) bool {
	_, isListed := slices.BinarySearch(sorted, cluster)
	return isListed
}

// NewServiceTally returns an empty tally.
func (v *Evaluator) NewServiceTally() *ServiceTally {
	return &ServiceTally{
		evaluator: v,
		services:  map[serviceOfProject]*failingService{},
		servers:   map[serversKey]serversState{},
		isCounted: map[failureKey]bool{},
		platform:  map[ClusterOutage]bool{},
	}
}

// Add records a cluster. It must be called for all clusters, in path order.
func (t *ServiceTally) Add(r *Report) {
	if !r.disconnectedAt.IsZero() {
		t.offline = append(t.offline, r.cluster)
	}
	if !r.isCurrent {
		return
	}
	t.current = append(t.current, r.cluster)
	isPersistent := func(c failedCall) bool { return c.IsPersistent }
	if slices.ContainsFunc(r.calls, isPersistent) || slices.ContainsFunc(r.findings, (*finding).isAboutClientAccount) {
		t.failing = append(t.failing, r)
	}
}

// countCall counts a record of the proxies in a cluster.
func (t *ServiceTally) countCall(c *failedCall, cluster intent.Path) {
	if !c.IsPersistent {
		return
	}
	for _, intended := range c.intended {
		if intended.isOftenRefused() {
			t.countForOwners(&intended, cluster)
		}
	}
	servers := t.stateOfServers(c, cluster)
	level := c.severity(servers.areDown)
	if level == severityNone || (c.isToInstance && !servers.areOnline) {
		return
	}

	service := t.entry(cmp.Or(c.externalService, c.service), c.reporter.group.Project(), cluster)
	side := &service.callers
	if c.isAtServer() {
		side = &service.servers
	}
	side.add(cluster, level)
	if level == severityOutage && servers.areOnline {
		side.hasOnlineServer = true
	}

	keepsFailing := level == severityOutage || servers.lackPods || c.isOftenRefused()
	if keepsFailing && !c.isToInstance && c.externalService == "" {
		t.countForOwners(c, cluster)
	}
}

// countForOwners counts an outage for the owner of each cause, if each cluster that can serve a call has a finding that explains its
// failure. Those clusters have confirmed the outage, so it doesn't matter which project has called.
func (t *ServiceTally) countForOwners(c *failedCall, reporter intent.Path) {
	servers := c.servers
	if c.isAtServer() {
		servers = []intent.Path{reporter}
	}
	isRemote := !isLocal(reporter, servers)
	call := failure{service: c.service, port: c.port, symptoms: c.symptoms(isRemote), isRemote: isRemote, isAtIngress: c.isAtIngress}
	key := failureKey{keyOf(servers), call}
	if t.isCounted[key] {
		return
	}
	t.isCounted[key] = true

	var causes []cause
	for _, server := range servers {
		if !hasCluster(t.current, server) || !t.evaluator.isInService(server) {
			return
		}
		found := t.evaluator.causesOf(call, server)
		if len(found) == 0 {
			return
		}
		causes = append(causes, found...)
	}

	for _, found := range causes {
		if found.owner == ownerPlatform {
			t.platform[ClusterOutage{found.cluster, found.check}] = true
			continue
		}
		owned := t.entry(c.service, c.service.Project(), reporter)
		owned.servers.add(found.cluster, severityOutage)
		owned.servers.hasOnlineServer = true
		if !slices.Contains(owned.checks, found.check) {
			owned.checks = append(owned.checks, found.check)
		}
	}
}

// stateOfServers describes the clusters that can serve a call which cluster has reported.
func (t *ServiceTally) stateOfServers(c *failedCall, cluster intent.Path) serversState {
	if len(c.servers) == 0 { // the server has reported the call, or there is none
		return serversState{areOnline: true, areDown: c.isAtServer() && t.lacksReadyPod(cluster, c.service)}
	}
	key := serversKey{keyOf(c.servers), c.service}
	if _, isKnown := t.servers[key]; !isKnown {
		lacksPod := func(server intent.Path) bool { return t.lacksReadyPod(server, c.service) }
		t.servers[key] = serversState{
			areOnline: t.evaluator.failureLevel(callGrace, c.servers...) == response.LevelError,
			areDown:   all(c.servers, func(server intent.Path) bool { return hasCluster(t.offline, server) || lacksPod(server) }),
			lackPods:  all(c.servers, lacksPod),
		}
	}
	servers := t.servers[key]
	servers.areOnline = servers.areOnline || isLocal(cluster, c.servers)
	return servers
}

// lacksReadyPod reports whether a cluster currently reports that no pod of a service is ready, or about to be.
func (t *ServiceTally) lacksReadyPod(server, service intent.Path) bool {
	if !hasCluster(t.current, server) {
		return false
	}
	e := t.evaluator.checksOf(server, t.evaluator.state.Facts(server).Facts)
	return slices.ContainsFunc(e.findings, func(f *finding) bool {
		isAboutPods := f.check == checkPods || f.check == checkNoPods
		return isAboutPods && f.isTotal && f.workload.Service != "" && f.concerns(service)
	})
}

// isAboutClientAccount reports whether the finding says that a client's pods have the wrong service account.
func (f *finding) isAboutClientAccount() bool {
	return f.check == checkServiceAccount && f.level == response.LevelError && f.isAboutApp() && f.workload.Service == ""
}

// countWrongAccount counts a warning for each service that denies a client because of its service account. The denials
// themselves can't be counted, because the service sees an unknown caller.
func (t *ServiceTally) countWrongAccount(f *finding, cluster intent.Path) {
	st := t.evaluator.state.ForCluster(cluster)
	for _, client := range slices.Concat(f.intents...) {
		if client.Kind() == intent.KindClient && isEnforced(st.Get(client.Service()).ServiceSpec()) {
			t.entry(client.Service(), f.workload.group.Project(), cluster).callers.add(cluster, severityWarning)
		}
	}
}

// entry returns a project's count for a service that fails in cluster.
func (t *ServiceTally) entry(service, project, cluster intent.Path) *failingService {
	key := serviceOfProject{service, project}
	if t.services[key] == nil {
		t.services[key] = &failingService{state: t.evaluator.state.ForCluster(cluster)}
	}
	return t.services[key]
}

// count counts the reports. It needs all of them, because a call's severity depends on the clusters that serve it.
func (t *ServiceTally) count() {
	for _, r := range t.failing {
		for _, f := range filter(r.findings, (*finding).isAboutClientAccount) {
			t.countWrongAccount(f, r.cluster)
		}
		if ReportingOf(t.evaluator.state, r.cluster) != response.ReportingOff {
			for i := range r.calls {
				t.countCall(&r.calls[i], r.cluster)
			}
		}
	}
}

// Results returns the services whose calls keep failing, with the outages first and then by name. It also returns the causes that
// the platform owns, in no order.
func (t *ServiceTally) Results() ([]response.FailingService, []ClusterOutage) {
	t.count()
	return t.failingServices(), slices.Collect(maps.Keys(t.platform))
}

func (t *ServiceTally) failingServices() []response.FailingService {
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
			Checks:  slices.Sorted(slices.Values(s.checks)),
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
		return topology.ClustersOfApp(st, k.service.Group(), service.ExternalServiceSpec().App), nil
	}
	var lists [][]intent.Path
	for client := range st.List(intent.KindClient, k.service) {
		if intent.ClientGroup(client).Project() == k.project {
			lists = append(lists, topology.ClientClusters(st, client))
		}
	}
	if k.service.Project() == k.project {
		servers = topology.ServerClusters(st, service)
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
