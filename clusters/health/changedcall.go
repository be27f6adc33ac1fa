package health

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// changedCalls recognizes the records of the calls that a rollout changes. It consults the intents before and after the
// change, because a wrong port, identity or rule makes a call undeclared in the new version.
type changedCalls struct {
	*diff.Diff
	services []intent.Path // the services and external services that the change may affect
}

// A changedCall is a record that belongs to a call that a rollout changes.
type changedCall struct {
	failedCall
	origin           intent.Path   // the calling cluster, if the record is known to be from only one
	callers, servers []intent.Path // the clusters that make and serve such calls
	otherEnd         []intent.Path // the clusters that may be at the other end from the reporter
}

func newChangedCalls(d *diff.Diff) *changedCalls {
	services := d.Units()
	for _, c := range d.Changes {
		if c.Path.Kind() == intent.KindIstioResource { // it may select any pods
			for o := range d.New.List(intent.KindService, c.Path.Group()) {
				services = append(services, o.Path)
			}
		}
	}
	return &changedCalls{d, slices.DeleteFunc(services, func(p intent.Path) bool {
		return p.Kind() != intent.KindService && p.Kind() != intent.KindExternalService
	})}
}

// match returns the changed call that a record from cluster belongs to, or nil. Either version must allow the call.
func (x *changedCalls) match(cluster intent.Path, record failedCall) *changedCall {
	for _, st := range []*state.State{x.New, x.Old} {
		for _, p := range x.services {
			var c *changedCall
			switch service := st.Get(p); {
			case service == nil:
			case service.Kind() == intent.KindExternalService:
				c = matchExternalCall(st, service, record)
			case record.isAtIngress:
				c = x.matchIngressCall(st, service, record)
			case record.IsIncoming:
				c = matchReceivedCall(st, service, cluster, record)
			default:
				c = matchSentCall(st, service, cluster, record)
			}
			if c != nil && x.changes(c) && !x.removes(c, cluster) {
				return c
			}
		}
	}
	return nil
}

// changes reports whether the rollout changes more than the other clients of c's service.
func (x *changedCalls) changes(c *changedCall) bool {
	if c.isAtIngress {
		return x.changesRouting(c.service)
	}
	return slices.ContainsFunc(x.Changes, func(change state.Change) bool {
		client := change.Path
		switch change.Path.Kind() {
		case intent.KindRoute:
			return change.Path.Service() == c.service
		case intent.KindClientRule:
			client = change.Path.Parent()
		case intent.KindClient:
		default:
			return true
		}
		return client.Service() == c.service && appOfClient(cmp.Or(x.Old.Get(client), x.New.Get(client))) == c.client
	})
}

// changesRouting reports whether the rollout may change where the calls to a service go, or how long they may take.
func (x *changedCalls) changesRouting(service intent.Path) bool {
	return slices.ContainsFunc(x.Changes, func(change state.Change) bool {
		switch change.Path.Kind() {
		case intent.KindService, intent.KindRoute:
			return change.Path.Service() == service
		case intent.KindGroup, intent.KindIstioResource:
			return change.Path.Group() == service.Group()
		}
		return false
	})
}

// removes reports whether the rollout deletes the service of c, or takes all access to the called clusters away from its client.
func (x *changedCalls) removes(c *changedCall, reporter intent.Path) bool {
	before, after := x.Old.Get(c.service), x.New.Get(c.service)
	if before == nil || before.Kind() == intent.KindExternalService {
		return after == nil
	}
	after = cmp.Or(after, topology.Successor(x.New, x.Old, before))
	if after == nil {
		return true
	}
	if !intent.RestrictsCallers(after) {
		return false
	}

	servers := c.otherEnd
	if c.IsIncoming {
		servers = []intent.Path{reporter}
	}
	wasAdmitted := findAdmittedClient(x.Old, before, c.client, servers) != nil
	return wasAdmitted && findAdmittedClient(x.New, after, c.client, servers) == nil
}

// findAdmittedClient returns a client through which an app may make any call to service, or nil. A client with admittedBy counts
// only if one of servers admits it.
func findAdmittedClient(st *state.State, service *intent.Object, app appName, servers []intent.Path) *intent.Object {
	for client := range st.List(intent.KindClient, service.Path) {
		isAdmitted := client.ClientSpec().AdmittedBy == nil || len(topology.Admitting(st, client, servers)) > 0
		if appOfClient(client) == app && isAdmitted && len(topology.RulesOfClient(st, client.Path, v1.Allow)) > 0 {
			return client
		}
	}
	return nil
}

// admitsUndeclared reports whether a placed app may call service without being its client.
func admitsUndeclared(st *state.State, service *intent.Object, app appName) bool {
	isPeer := app == appOfService(service) && topology.PeerAccessOf(st, service).IsAllowed
	return isPeer || (app.name != "" && !intent.RestrictsCallers(service))
}

func appOfService(service *intent.Object) appName {
	return appName{service.Path.Group(), service.ServiceSpec().App}
}

func matchExternalCall(st *state.State, service *intent.Object, c failedCall) *changedCall {
	spec := service.ExternalServiceSpec()
	if c.Host != spec.Host || c.reporterApp != (appName{service.Path.Group(), spec.App}) {
		return nil
	}
	c.service = service.Path
	return &changedCall{failedCall: c, callers: topology.ClustersOfApp(st, c.client.group, c.client.name)}
}

// matchIngressCall accepts only the failures that outsiders can't cause with a malformed request.
func (x *changedCalls) matchIngressCall(st *state.State, service *intent.Object, c failedCall) *changedCall {
	_, isNamed := namesService(st, service, c.Host, "")
	isUnserved := c.Reason == intent.FailureTimeout || c.Reason == intent.FailureNoEndpoint
	switch {
	case isUnserved && isNamed && service.ServiceSpec().IsExposed():
		c.port = c.Port
	case c.Reason != intent.FailureNoRoute || !x.isFormerHost(service.Path, c.Host):
		return nil
	}
	c.service = service.Path
	hasIngress := func(cluster intent.Path) bool { return st.Get(cluster).ClusterSpec().Gateway(v1.Ingress) != nil }
	return &changedCall{failedCall: c, callers: filter(topology.ServerClusters(st, service), hasIngress)}
}

// isFormerHost reports whether the rollout exposes a service under another name instead of host.
func (x *changedCalls) isFormerHost(service intent.Path, host string) bool {
	before := x.Old.Get(service)
	if before == nil || !exposesHost(x.Old, before, host) {
		return false
	}
	after := topology.Successor(x.New, x.Old, before)
	return after != nil && after.ServiceSpec().IsExposed() && !exposesHost(x.New, after, host)
}

func exposesHost(st *state.State, service *intent.Object, called string) bool {
	return slices.ContainsFunc(st.ExternalHosts(service), func(exposed string) bool { return coversHost(exposed, called) })
}

func matchSentCall(st *state.State, service *intent.Object, cluster intent.Path, c failedCall) *changedCall {
	instance, isNamed := namesService(st, service, c.hostIn(st), c.Reporter.Namespace)
	if !isNamed || !hasPort(service, c.Port) {
		return nil
	}
	servers := calledServers(topology.VisibilityOf(st, service), cluster, instance)
	if findAdmittedClient(st, service, c.client, servers) == nil && !admitsUndeclared(st, service, c.client) {
		return nil
	}
	c.service = service.Path
	c.port = c.Port
	return &changedCall{failedCall: c, otherEnd: servers, callers: topology.ClustersOfApp(st, c.client.group, c.client.name)}
}

func matchReceivedCall(st *state.State, service *intent.Object, cluster intent.Path, c failedCall) *changedCall {
	ports := service.ServiceSpec().AllPorts()
	i := slices.IndexFunc(ports, func(p v1.ServicePort) bool { return p.PodPort() == c.Port })
	if i < 0 || c.reporterApp != appOfService(service) {
		return nil
	}
	c.service = service.Path
	c.port = ports[i].Port

	for client := range st.List(intent.KindClient, service.Path) {
		from := c.clusterOfCaller(st, cluster, service, client)
		if from == "" || (c.Reason == intent.FailureDenied && !c.mayBeAllowedBy(st, client.Path)) {
			continue
		}
		c.client = appOfClient(client)
		out := &changedCall{
			failedCall: c,
			callers:    topology.ClientClusters(st, client),
			servers:    topology.ServerClusters(st, service),
			otherEnd:   []intent.Path{from},
		}
		if c.HasOtherTrustDomains || c.TrustDomain == intent.IstioTrustDomain {
			out.otherEnd = topology.VisibilityOf(st, service).CallersOf(client, cluster)
		} else {
			out.origin = from
		}
		return out
	}
	if admitsUndeclared(st, service, c.client) {
		return &changedCall{failedCall: c, servers: topology.ServerClusters(st, service)}
	}
	return nil
}

// requests returns the calls that an incoming record may stand for.
func (c *failedCall) requests() intent.CallSet {
	set := intent.CallSet{Ports: []string{strconv.Itoa(c.Port)}}
	if c.Method != "" {
		set.Methods = []string{c.Method}
		set.Paths = []string{c.Path}
		if known, _, isPartial := strings.Cut(c.Path, "*"); isPartial {
			set.Paths[0] = known + "*"
		}
	}
	return set
}

// mayBeAllowedBy reports whether a client's rules may allow any of the calls in an incoming record, which lacks the
// request's token, its headers and the end of its path.
func (c *failedCall) mayBeAllowedBy(st *state.State, client intent.Path) bool {
	requests := c.requests()
	if intent.Covers(topology.CallsOf(st, c.service, topology.RulesOfClient(st, client, v1.Deny)...), requests) {
		return false
	}

	prefix, _, isPartial := strings.Cut(c.Path, "*")
	mayMatch := func(pattern string) bool { return mayStartWith(pattern, prefix) }
	allowed := topology.CallsOf(st, c.service, topology.RulesOfClient(st, client, v1.Allow)...)
	return slices.ContainsFunc(allowed, func(rule intent.CallSet) bool {
		rule.Users = nil
		rule.When = nil
		if c.Method == "" {
			rule.Methods = nil
			rule.Paths = nil
		} else if isPartial && slices.ContainsFunc(rule.Paths, mayMatch) {
			rule.Paths = nil
		}
		return intent.Covers([]intent.CallSet{rule}, requests)
	})
}

// mayStartWith reports whether a path pattern may match a path with the given prefix.
func mayStartWith(pattern, prefix string) bool {
	wildcard := strings.IndexAny(pattern, "*{")
	return strings.HasPrefix(pattern, prefix) || (wildcard >= 0 && strings.HasPrefix(prefix, pattern[:wildcard]))
}
