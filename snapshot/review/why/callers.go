package why

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// ListCallers reports who may call the service in q. If q.Cluster is set, it lists the calls that the cluster makes or serves. It
// explains the calls of every declared client, and the calls of other apps unless the intents refuse them. Its
// notes describe the callers that are not apps in the mesh. It returns the same errors as [Explain], and [traffic.ErrTooLarge].
func ListCallers(ctx context.Context, sources QueryContext, q Question) (*response.Callers, error) {
	in := newCallQuery(sources)
	in.isList = true
	service, err := in.findService(&q)
	if err != nil {
		return nil, err
	}
	if service.service == nil {
		return nil, intent.Errorf(intent.NotFound, "no service has the host %s", q.Host)
	}
	in.callee = service.service
	ports := []int{service.port.Port}
	if !service.isExternal() {
		for _, port := range intent.MergeServiceSpecs(topology.IntentsOfService(service.known, service.service)).AllPorts() {
			if q.Port == 0 && !slices.Contains(ports, port.Port) {
				ports = append(ports, port.Port)
			}
		}
	}
	servers := in.servingClusters(service)
	states := in.acknowledgedStates(servers)
	out := &response.Callers{Service: service.service.Path, Host: service.host, Callers: []response.CallerAccess{}}
	absence := in.describeAbsence(servers, q.Cluster)
	traces := 0
	candidates := in.findCandidates(service, states, servers)
	for _, c := range candidates {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if q.Cluster != "" {
			c.clusters = service.callersOn(q.Cluster, &c, states)
		}
		classes, rest := in.divideCallers(service.servicePath(), c.clusters, states)
		traces += len(classes) * len(ports)
		if traces > maxCallerTraces {
			return nil, traffic.ErrTooLarge
		}
		limit := max(len(classes), minTracesPerWay, maxCallerTraces/(len(candidates)*len(ports)))
		classes, tooMany := keepLargest(in.divideByFacts(classes), limit)
		rest = append(rest, tooMany...)
		for _, q.Port = range ports {
			s, err := in.findService(&q)
			if err != nil {
				return nil, err
			}
			s.server = q.Cluster
			s.names = anyName
			in.addCallerRows(out, s, &c, classes, rest, absence)
		}
	}
	if !service.isExternal() {
		out.Notes = in.describeOutsiders(service, states, q.Cluster, out.Callers)
	}
	return out, nil
}

// A candidate is an app that may be able to call a service.
type candidate struct {
	app        workload
	clusters   []intent.Path
	isDeclared bool
}

// findCandidates returns the apps that any of states declares as callers of the service, and the other apps in
// the callers' namespaces and the service's namespace. The last candidate stands for an arbitrary app on the
// service's clusters.
func (in *callQuery) findCandidates(s *subject, states []*state.State, servers []intent.Path) (out []candidate) {
	found := map[workload]*candidate{}
	declaredApps := sets.New[workload]() // without an identity
	add := func(st *state.State, w workload, isDeclared bool) {
		if found[w] == nil {
			found[w] = &candidate{app: w}
		}
		c := found[w]
		c.clusters = state.UniteClusters(c.clusters, s.clustersOf(st, &w))
		c.isDeclared = c.isDeclared || isDeclared
	}
	namespaces := []string{s.known.Namespace(s.service.Path)}
	for _, st := range states {
		if spec, isExternal := s.service.Spec.(*v1.ExternalServiceSpec); isExternal {
			add(st, workload{group: s.service.Path.Group(), name: spec.App}, true)
		} else if service := s.serviceIn(st); service != nil {
			for _, client := range traffic.ClientsOfService(st, service) {
				app := workloadOf(client)
				declaredApps.Insert(app)
				callers := in.callsOf(in.graphBuilderOf(st), st.Get(client.Path.Service())).CallersOf(client)
				for _, from := range callers {
					add(st, app.withIdentity(from.Namespace, from.Account), true)
				}
				if len(callers) == 0 { // an ingress gateway has the identity that each cluster's record states
					add(st, app, true)
				}
				namespaces = append(namespaces, st.ClientNamespaces(client)...)
			}
		}
	}
	for _, namespace := range sorted.Unique(namespaces) {
		for group := range topology.GroupsWithNamespace(s.known, namespace) {
			for _, p := range group.GroupSpec().Placements {
				if w := (workload{group: group.Path, name: p.App}); in.canRead(group.Path) && !declaredApps.Has(w) {
					add(s.known, w, false)
				}
			}
		}
	}
	for _, c := range found {
		c.clusters = slices.DeleteFunc(slices.Clone(c.clusters), func(cluster intent.Path) bool { return in.latest.Get(cluster) == nil })
		out = append(out, *c)
	}
	slices.SortFunc(out, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.app.group, b.app.group), cmp.Compare(a.app.name, b.app.name),
			cmp.Compare(strconv.FormatBool(a.app.isGateway), strconv.FormatBool(b.app.isGateway)),
			cmp.Compare(a.app.namespace, b.app.namespace), cmp.Compare(a.app.account, b.app.account))
	})
	return append(out, candidate{clusters: servers})
}

// callersOn returns the clusters of c from which cluster makes or serves a call to the subject's service, in any of states.
func (s *subject) callersOn(cluster intent.Path, c *candidate, states []*state.State) []intent.Path {
	var scopes []topology.Visibility
	for _, st := range states {
		if !s.isExternal() && !c.app.isGateway && s.serviceIn(st) != nil {
			scopes = append(scopes, topology.VisibilityOf(st, s.serviceIn(st)))
		}
	}

	var callers []intent.Path
	for _, caller := range c.clusters {
		reaches := func(scope topology.Visibility) bool { return scope.CanReach(caller, cluster) }
		if caller == cluster || slices.ContainsFunc(scopes, reaches) {
			callers = append(callers, caller)
		}
	}
	return callers
}

// addCallerRows adds a row for each distinct outcome of c's calls. rest lists the clusters that are not
// evaluated. absence is the result of [callQuery.describeAbsence].
func (in *callQuery) addCallerRows(
	out *response.Callers,
	service *subject,
	c *candidate,
	classes [][]intent.Path,
	rest []intent.Path,
	absence string,
) {
	var rows callerRows
	for _, class := range classes {
		s := *service
		s.app = c.app
		s.cluster = class[0]
		in.describeApp(&s)
		e, intended := in.explain(&s)

		isRefused := intended.result.Verdict == response.VerdictRefused && isRefusedOrPending(e)
		if isRefused && !c.isDeclared { // an app that is refused only because of a fault may call again soon
			isRefused = intended.withoutFacts().result.Verdict == response.VerdictRefused
		}
		if absence != "" && in.isUnknownByAbsentServer(&s, e) {
			// A refusal is not certain, because an absent server may lack the change that causes it.
			if declared := in.try(&s, in.latest).result.Outcome; declared.Verdict != response.VerdictRefused {
				declared.Message += "; " + absence
				e.Outcome, e.Pending = declared, nil
			}
		}
		if c.isDeclared {
			e.Outcome = withFailoverAccess(e)
		}
		if c.isDeclared || !isRefused {
			rows.add(keyOfRow(e), class)
		}
	}
	rows.add(rowKey{actual: tooManyClusters}, rest)
	out.Callers = append(out.Callers, rows.list(service.known, &out.ClusterGroups, c.app.fullName(), service.port.Port)...)
}

// isRefusedOrPending reports whether each destination of a call refuses it, or has never acknowledged a configuration.
func isRefusedOrPending(e *response.Explanation) bool {
	stops := func(o response.Outcome) bool {
		return o.Verdict == response.VerdictRefused || o.Cause == response.CauseNotAcknowledged
	}
	mayPass := func(d response.Destination) bool {
		return !slices.ContainsFunc(d.Hops, func(h response.Hop) bool { return stops(h.Outcome) })
	}
	hasAllDestinations := len(e.Destinations) > 0 && e.Omitted == 0
	return stops(e.Outcome) || (hasAllDestinations && !slices.ContainsFunc(e.Destinations, mayPass))
}

// withFailoverAccess returns the outcome of e, but not a refusal if a cluster to which the call fails over admits it. That cluster may
// have received a grant first, or a revocation last.
func withFailoverAccess(e *response.Explanation) response.Outcome {
	o := e.Outcome
	for _, d := range e.Destinations {
		stops := slices.ContainsFunc(d.Hops, func(h response.Hop) bool { return !h.IsPassable() })
		if o.Verdict == response.VerdictRefused && d.IsFailover && !stops {
			o.Verdict = response.VerdictUnknown
			o.Message += ", but " + intent.FormatClusters(d.Cluster) + " admits the call on failover"
		}
	}
	return o
}

// describeAbsence counts the servers that are offline or lack the latest change, or returns "" if that is none or all of them.
// If only is set, it ignores the other servers.
func (in *callQuery) describeAbsence(servers []intent.Path, only intent.Path) string {
	if only != "" {
		servers = state.CommonClusters(servers, []intent.Path{only})
	}
	in.loadRevisions(servers...)
	count := 0
	for _, server := range servers {
		if c := in.confirmations[server]; c.IsAbsent || c.Revision < in.State.Revision() {
			count++
		}
	}
	if count == 0 || count == len(servers) || in.IsPast {
		return ""
	}
	return fmt.Sprintf("serving clusters that are offline or behind: %d of %d", count, len(servers))
}

// isUnknownByAbsentServer reports whether e is unknown only because a cluster that may serve the call is offline, or has an
// unknown configuration. In a large fleet, one of them nearly always is.
func (in *callQuery) isUnknownByAbsentServer(s *subject, e *response.Explanation) bool {
	absences := []response.Cause{response.CauseDisconnected, response.CauseNotAcknowledged, response.CauseUnknownRevision}
	isCallerPresent := in.evidenceOf(s.cluster).Message == "" && !in.confirmations[s.cluster].IsAbsent
	isKnownToDiffer := e.Cause == response.CauseDisconnected && e.Pending != nil // the server may admit more than the intents do
	return isCallerPresent && e.Verdict == response.VerdictUnknown && slices.Contains(absences, e.Cause) && !isKnownToDiffer
}
