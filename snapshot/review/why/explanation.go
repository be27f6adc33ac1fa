package why

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// explainOnCluster explains the call from q.Cluster, or from the app's only cluster.
func (in *callQuery) explainOnCluster(ctx context.Context, q Question) (*response.Explanation, error) {
	s, err := in.newSubject(&q)
	if err != nil {
		return nil, err
	}
	e, intended := in.explain(s)
	if in.isForeign(s) {
		return redactExplanation(e), nil
	}

	if !s.port.Protocol.IsHTTP() && q.Path != "" {
		e.Notes = append(e.Notes, fmt.Sprintf("Port %d uses protocol %s, so proxies can't see methods or paths.",
			s.port.Port, s.port.Protocol))
	}

	isApp := s.app.name != "" && !s.app.isGateway
	isUnplaced := isApp && !sorted.Contains(topology.ClustersOfApp(s.known, s.app.group, s.app.name), s.cluster)
	if isUnplaced && !s.known.IsShutOut(s.cluster) && e.Cause != response.CauseClientNotPlaced {
		e.Notes = append(e.Notes, fmt.Sprintf("App %s is not placed on %s. It is evaluated as a workload in namespace %s on that cluster.",
			s.app.name, intent.FormatClusters(e.Cluster), s.app.namespace))
	}

	if !s.isExternal() {
		spec := intent.MergeServiceSpecs(topology.IntentsOfService(s.known, s.service))
		isHeadlessHTTP := spec.Headless && s.port.Protocol.IsHTTP()
		if isHeadlessHTTP && spec.HasSidecar() && intent.RestrictsCallers(s.service) {
			e.Notes = append(e.Notes, fmt.Sprintf("This answer is for calls by name. Calls to a pod's IP address are refused, because sidecars send them without mutual TLS on an HTTP or gRPC port. "+
				"To allow them, set appProtocol: tcp for port %d in the Kubernetes Service, and protocol: TCP in the document.",
				s.port.Port))
		}
		if client := s.app.clientIn(s.known, s.service); client != nil && len(s.known.ClientNamespaces(client)) > 1 {
			e.Notes = append(e.Notes, "The client has several namespaces. This call comes from "+s.app.namespace+".")
		}
	}

	if in.latest.Get(s.servicePath()) == nil && s.service != nil {
		e.Notes = append(e.Notes, "The "+in.name(s.service.Path)+" was deleted.")
		return e, nil
	}
	if in.IsPast { // applying a document that is derived from the past would undo later changes
		return e, nil
	}
	return e, in.suggest(ctx, e, intended)
}

// explain evaluates a call twice: against the configuration that each cluster has acknowledged, and against the
// latest intents.
func (in *callQuery) explain(s *subject) (e *response.Explanation, intended *trace) {
	actual := in.try(s, nil)
	actual.doubtUnverified()
	e, intended = in.explainTrace(actual)
	e.Outcome = actual.withUnconfirmedEnd(e.Outcome)
	return e, intended
}

// outcomeOf returns only the outcome that [callQuery.explain] reports.
func (in *callQuery) outcomeOf(s *subject) response.Outcome {
	actual := in.try(s, nil)
	actual.doubtUnverified()
	if actual.result.Verdict == response.VerdictUnknown && !in.IsPast { // the latest intents affect only the other verdicts
		return actual.result.Outcome
	}
	e, _ := in.explainTrace(actual)
	return actual.withUnconfirmedEnd(e.Outcome)
}

// explainTrace is [callQuery.explain], given the trace through the acknowledged configurations.
func (in *callQuery) explainTrace(actual *trace) (e *response.Explanation, intended *trace) {
	s := actual.subject
	e = &response.Explanation{
		Client:       s.app.fullName(),
		Identity:     admit.Identity{Namespace: s.app.namespace, Account: s.app.account}.String(),
		Cluster:      s.cluster.ClusterName(),
		Service:      s.servicePath(),
		Host:         s.host,
		Port:         s.port.Port,
		Protocol:     s.port.Protocol,
		Method:       s.request.Method,
		Path:         s.request.Path,
		Outcome:      actual.result.Outcome,
		Destinations: actual.destinations,
		Omitted:      actual.omitted,
		Notes:        actual.notes,
		FactNotes:    actual.factNotes,
	}
	if in.IsPast {
		e.Clusters = []response.ClusterEvidence{}
		e.Fix = ""
		for _, d := range e.Destinations {
			for i := range d.Hops {
				d.Hops[i].Fix = ""
			}
		}
		return e, actual
	}

	var behind []string
	for _, cluster := range actual.judged {
		c := in.evidenceOf(cluster)
		e.Clusters = append(e.Clusters, c)
		if !c.IsCurrent || in.acknowledgedState(cluster) != in.latest {
			behind = append(behind, c.Cluster)
		}
	}
	if len(behind) == 0 {
		return e, actual
	}
	intended = in.try(s, in.latest)
	changed := changedHops(actual.destinations, intended.destinations)
	if len(changed) == 0 && intended.result.Outcome == e.Outcome {
		return e, intended
	}
	if e.Cause != response.CauseUnverified && !hasPendingChange(actual, intended) {
		return e, actual
	}

	e.Pending = &response.PendingCall{Outcome: intended.result.Outcome, Hops: changed}
	if e.Verdict != intended.result.Verdict && e.Verdict != response.VerdictUnknown {
		refuser := actual.result.Cluster
		if e.Verdict == response.VerdictAllowed {
			refuser = intended.result.Cluster
		}
		// The cluster that refuses the call, now or after the change, is the most likely to be missing the
		// change. Quarantined clusters receive no changes.
		candidates := append([]string{refuser, actual.result.Cluster}, behind...)
		i := slices.IndexFunc(candidates, func(name string) bool {
			return slices.Contains(behind, name) && !in.latest.IsShutOut(intent.ParseClusterName(name))
		})
		culprit := behind[0]
		if i >= 0 {
			culprit = candidates[i]
		}
		e.Outcome = in.outdated(s, e.Outcome, intent.ParseClusterName(culprit))
	}
	return e, intended
}

// hasPendingChange reports whether the acknowledged configurations treat a call differently than the latest intents. It ignores
// the facts, because some of them, such as a disconnection or failed calls, apply only to the acknowledged configurations.
func hasPendingChange(actual, intended *trace) bool {
	before := actual.withoutFacts()
	after := intended.withoutFacts()
	return before.result.Outcome != after.result.Outcome || len(changedHops(before.destinations, after.destinations)) > 0
}

// changedHops returns the hops in after whose cluster and message don't appear in before.
func changedHops(before, after []response.Destination) []response.Hop {
	changed := []response.Hop{}
	type hopKey struct{ cluster, message string }
	isKnown := map[hopKey]bool{}
	for i, d := range slices.Concat(before, after) {
		for _, hop := range d.Hops {
			key := hopKey{hop.Cluster, hop.Message}
			if i >= len(before) && !isKnown[key] {
				changed = append(changed, hop)
			}
			isKnown[key] = true
		}
	}
	return changed
}

// outdated rewrites o to say that it applies only because cluster has not received a change.
func (in *callQuery) outdated(s *subject, o response.Outcome, cluster intent.Path) response.Outcome {
	c := in.evidenceOf(cluster)
	name := cluster.ShortClusterName()
	reason := fmt.Sprintf("%s is still at revision %s", name, c.Revision)
	o.Cause = response.CauseOutdated
	o.Fix = connectFix(name)
	if in.isList && cluster == s.cluster {
		name = "the calling cluster"
		reason = "the calling cluster is still at an earlier revision"
		o.Fix = connectFix("CLUSTER")
	}
	switch {
	case in.latest.IsShutOut(cluster):
		o.Cause = response.CauseQuarantined
		o.Fix = "A quarantine blocks calls only if the cluster has its own trustDomain."
		reason = name + " is " + in.latest.Get(cluster).ShutOutReason() + ", but keeps its last configuration"
	case c.IsCurrent:
		reason = "a rollout has not reached " + name
		o.Fix = "Wait for the rollout: see `meshwright rollout list`."
	}
	o.Message = cmp.Or(c.Message, reason) + ", where " + o.Message
	return o
}
