package why

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// maxDestinations limits the number of destinations that one trace evaluates. Once it has maxShown
// destinations, a trace skips clusters that receive calls only on failover.
const maxDestinations, maxShown = 64, 6

// A trace follows a call through the configurations of its clusters.
type trace struct {
	*callQuery
	*subject
	assumed     *state.State                    // the State that all clusters are assumed to have; if nil, each uses the State that it has acknowledged
	revisions   map[intent.Path]intent.Revision // replaces the acknowledged revisions of some clusters
	skipsFacts  bool
	isAtZtunnel bool // evaluate the pods as ztunnel does, which sees only connections

	result       response.Hop // the deciding hop
	destinations []response.Destination
	omitted      int
	judged       []intent.Path // the clusters whose configuration the trace has read
	notes        []string
	factNotes    []string       // from [QueryContext.Examine]
	unlisted     *admit.Request // the request that no client rule allows, as the service sees it

	hasOnlyPerClusterNames bool          // the call is refused only because it uses the shared name
	borrowsNames           bool          // the app is no client, but its namespace has the per-cluster names of one
	admitting              []intent.Path // the clusters that admit a limited client, according to any server's configuration

	unconfirmedEnds []intent.Path // the servers whose agents are assumed to have ended the client's access

	isChangedByFacts bool   // [QueryContext.Examine] has modified a hop
	factless         *trace // the result of [trace.withoutFacts]
}

// noteConflicts makes the result unknown if a conflict causes part of the service to be omitted on a cluster
// along the call's path. The call then depends on the intent that won the conflict, which a trace does not
// follow.
func (t *trace) noteConflicts() {
	for _, cluster := range t.judged {
		for _, c := range t.graphBuilderOn(cluster).ConflictsOf(t.servicePath()) {
			isLostHere := c.IsLost && sorted.Contains(c.Clusters, cluster)
			if !isLostHere || c.Part == topology.ExposurePart { // calls inside the mesh don't use the exposure
				continue
			}
			t.result = t.newHop(response.HopName, cluster, response.Outcome{
				Verdict: response.VerdictUnknown, Cause: response.CauseNotEvaluated, DecidedBy: t.servicePath(),
				Message: fmt.Sprintf("%s has a conflict in %s, so %s is omitted on %s",
					t.name(t.servicePath()), c.Field(), c.Part, cluster.ShortClusterName()),
				Fix: t.editFix("Resolve the conflict", t.servicePath()),
			})
			return
		}
	}
}

// graphBuilderOn returns the graph builder for the configuration against which cluster is evaluated.
func (t *trace) graphBuilderOn(cluster intent.Path) *traffic.Builder {
	if !slices.Contains(t.judged, cluster) {
		t.judged = append(t.judged, cluster)
	}
	if t.assumed != nil {
		return t.graphBuilderOf(t.assumed)
	}
	if revision, isReplaced := t.revisions[cluster]; isReplaced {
		return t.graphBuilderOf(t.stateOn(cluster, revision))
	}
	return t.graphBuilderOf(t.acknowledgedState(cluster))
}

func (t *trace) addNote(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(t.notes, text) {
		t.notes = append(t.notes, text)
	}
}

func (t *trace) newHop(kind response.HopKind, cluster intent.Path, o response.Outcome) response.Hop {
	if o.DecidedBy != "" && !t.canRead(o.DecidedBy) {
		o.DecidedBy = ""
	}
	return response.Hop{Kind: kind, Cluster: cluster.ClusterName(), Outcome: o}
}

// conclude is [trace.addDestination] for a call that reaches no cluster.
func (t *trace) conclude(hops ...response.Hop) response.Hop {
	return t.addDestination(Leg{}, response.Destination{Hops: hops})
}

// addDestination adds a destination with its hops, and returns the deciding hop. A refusal overrides an earlier
// unknown hop, unless the unknown hop may send the call elsewhere.
func (t *trace) addDestination(leg Leg, d response.Destination) (result response.Hop) {
	for i := range d.Hops {
		if cause := t.unconfirmedCause(d.Hops[i].Cluster); cause != "" {
			d.Hops[i].Verdict = response.VerdictUnknown
			d.Hops[i].Cause = cause
		}
	}

	if t.Examine != nil && !t.skipsFacts {
		leg.From = t.cluster
		leg.Service = t.service
		leg.Port = t.port.Port
		leg.IsPending = t.assumed != nil
		leg.Group = t.app.group
		leg.App = t.app.name
		leg.Namespace = t.app.namespace
		leg.AppLabel = t.app.appLabel
		leg.Account = t.app.account
		leg.UsesKubernetesName = t.kubernetesName != nil
		leg.IsFromGateway = t.app.isGateway
		leg.IsListed = t.isList
		hops := slices.Clone(d.Hops)
		for _, note := range t.Examine(leg, &d) {
			if !slices.Contains(t.factNotes, note) {
				t.factNotes = append(t.factNotes, note)
			}
		}
		t.isChangedByFacts = t.isChangedByFacts || !slices.Equal(hops, d.Hops)
	}
	t.destinations = append(t.destinations, d)

	for _, hop := range d.Hops {
		mayGoElsewhere := hop.Cause == response.CauseNotEvaluated || hop.Cause == response.CauseUnknownRevision
		if hop.Verdict == response.VerdictRefused || mayGoElsewhere {
			result = hop
			break
		}
		isFirstCause := result.Verdict != response.VerdictUnknown && (hop.Cause != "" || result.Cause == "")
		if isFirstCause || (result.IsPassable() && !hop.IsPassable()) {
			result = hop
		}
	}
	if cause := t.unconfirmedCause(result.Cluster); cause != "" && cause == result.Cause {
		name := intent.FormatClusters(result.Cluster)
		reason := t.evidenceOf(intent.ParseClusterName(result.Cluster)).Message
		result.Outcome = unknown(cause, "", connectFix(name), "the configuration of %s is unknown, because %s", name, reason)
	}
	return result
}

// unconfirmedCause returns why the configuration of the named cluster is unknown, or "" if it is known.
func (t *trace) unconfirmedCause(name string) response.Cause {
	if t.assumed != nil {
		return ""
	}
	switch c := t.evidenceOf(intent.ParseClusterName(name)); {
	case c.Message == "":
		return ""
	case c.Revision == 0:
		return response.CauseNotAcknowledged
	}
	return response.CauseUnknownRevision
}

// combine returns the hop that decides for calls that take any of several ways.
func combine(all []response.Hop) response.Hop {
	first := func(v response.Verdict) int {
		return slices.IndexFunc(all, func(h response.Hop) bool { return h.Verdict == v })
	}
	isAllowed := first(response.VerdictAllowed) >= 0
	rejection := first(response.VerdictRefused)
	doubt := first(response.VerdictUnknown)
	switch {
	case rejection >= 0 && (isAllowed || doubt >= 0):
		hop := all[rejection]
		hop.Verdict = response.VerdictUnknown
		hop.Message = "some of the calls are refused: " + hop.Message
		return hop
	case doubt >= 0: // a doubt about the path must not be hidden behind a doubt about the request
		return all[max(doubt, slices.IndexFunc(all, func(h response.Hop) bool { return !h.IsPassable() }))]
	}
	return all[0]
}

// A departure is a call as the client's cluster sees it.
type departure struct {
	name        response.Hop
	routes      []plan.CallRoute
	table       *plan.CallerRoutes // nil if the cluster's configuration doesn't contain the service or its port
	unevaluated []response.Unevaluated
	hiddenBy    intent.Path // the group whose sidecarScope hides the service from the client's proxy, or ""

	usesKubernetesService bool // see [Leg]
}

// clientAbove returns the client that p is or belongs to, or "".
func clientAbove(p intent.Path) intent.Path {
	if p.Kind() == intent.KindClientRule {
		return p.Parent()
	}
	if p.Kind() == intent.KindClient {
		return p
	}
	return ""
}

// try evaluates a call. assumed is as in a [trace].
func (in *callQuery) try(s *subject, assumed *state.State) *trace {
	return (&trace{callQuery: in, subject: s, assumed: assumed}).run()
}

func (t *trace) run() *trace {
	switch s := t.graphBuilderOn(t.cluster); {
	case s.State.IsShutOut(t.cluster):
		t.result = t.conclude(t.newHop(response.HopName, t.cluster, shutOut(s.State.Get(t.cluster))))
	case t.isExternal():
		t.result = t.conclude(t.leaveMesh(s)...)
	default:
		t.result = t.followCall(s)
	}
	t.noteConflicts()
	return t
}

// withoutFacts returns the trace of the same call that ignores the clusters' facts.
func (t *trace) withoutFacts() *trace {
	if !t.isChangedByFacts {
		return t
	}
	if t.factless == nil {
		t.factless = (&trace{callQuery: t.callQuery, subject: t.subject, assumed: t.assumed, skipsFacts: true}).run()
	}
	return t.factless
}
