package why

import (
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// A QueryContext provides the data that is needed to explain calls.
type QueryContext struct {
	State *state.State // the current State, unless IsPast is set
	// IsPast is true if State is from the history. Confirmed then returns what clusters were assigned, and answers
	// contain no evidence about clusters, no pending changes and no fixes.
	IsPast bool
	// Now decides which access the agents of outdated clusters have ended by themselves. It is zero if IsPast is set.
	Now time.Time
	// Confirmed returns what each of clusters has acknowledged.
	Confirmed func(clusters ...intent.Path) map[intent.Path]Confirmation
	// ExplainUnknown returns the reason why cluster's configuration at its acknowledged revision is unknown, or
	// "" if it is known.
	ExplainUnknown func(cluster intent.Path, confirmed intent.Revision) string
	// CanSee is as in a [traffic.Query], and must not be nil.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool
	// Examine is called for each destination before the verdict is derived from its hops. It may modify the
	// hops, and returns notes. It may be nil.
	Examine func(Leg, *response.Destination) []string
	// FactKeys returns a key for each of clusters. Examine has the same effect on calls from equivalent clusters
	// that have equal keys, if they go to callee, which is nil for any. It may be nil.
	FactKeys func(callee *intent.Object, clusters ...intent.Path) map[intent.Path]string
	// Policies returns the foreign policies of a service's pods for each of clusters. Clusters with the same policies share one
	// value. It may be nil.
	Policies func(service *intent.Object, clusters ...intent.Path) []*ForeignPolicies
}

// A Confirmation describes the configuration that a cluster has acknowledged.
type Confirmation struct {
	Revision intent.Revision // 0 if the cluster has acknowledged no revision
	// Received is the latest revision that the cluster has received, or 0 unless it is after Revision. The
	// cluster may use any revision between the two.
	Received intent.Revision
	// IsAbsent is true if the cluster may be down. A cluster that is up must not represent it in an answer.
	IsAbsent bool
}

// A Leg is a call from one cluster to another, or within one cluster.
type Leg struct {
	From, To intent.Path    // To is "" if the call reaches no cluster
	Service  *intent.Object // the service or external service, or nil
	Port     int
	// Method and Path describe the request as the service receives it. They are "" if unknown.
	Method, Path string
	// UsesKubernetesService means that the app calls the Kubernetes name of a service that runs on its cluster.
	// The Kubernetes Service then resolves the name, instead of the sidecar.
	UsesKubernetesService bool
	// UsesKubernetesName means that the app calls the service's Kubernetes name, wherever the service runs.
	UsesKubernetesName bool
	// IsFromGateway means that the caller is an ingress gateway, as a client with ingressGateway.
	IsFromGateway bool
	// IsPending is true if the leg describes the call after all clusters have received the pending changes.
	IsPending bool
	// HasEvaluatedRules is true if the hops include the effect of the pods' [ForeignPolicies].
	HasEvaluatedRules bool
	// IsListed is true for a row of a list that groups the calling clusters by their outcome, which should not name them.
	IsListed bool

	// These fields describe the calling app. AppLabel and Account are "" if no intent specifies them.
	Group                             intent.Path
	App, Namespace, AppLabel, Account string

	// Judge returns the last hop at the pods for a caller with a different identity. Empty arguments mean a
	// caller without an identity. Judge is nil if the call reaches no cluster.
	Judge func(trustDomain, account string) response.Hop
	// NeedsWaypoint reports whether ambient pods refuse the call if it bypasses their waypoint.
	// It is nil if the call reaches no pods.
	NeedsWaypoint func() bool
}

// maxRevisions limits the number of distinct acknowledged revisions that are evaluated for one list of
// clusters. Each revision requires a walk through the history.
const maxRevisions = 32

// A callQuery caches the clusters' configurations for one response.
type callQuery struct {
	QueryContext
	isList bool           // see [Leg.IsListed]
	callee *intent.Object // the service or external service of all calls, or nil
	latest *state.State   // includes the changes of all rollouts that are not rolling back

	confirmations map[intent.Path]Confirmation
	factKeys      map[intent.Path]string
	states        map[intent.Revision]*state.State
	endedStates   map[*state.State]*state.State // see stateOn
	evidence      map[intent.Path]response.ClusterEvidence
	graphBuilders map[*state.State]*traffic.Builder
	services      map[serviceKey]*traffic.ServiceCalls
	divisions     map[serviceKey]*clusterclass.Division
	keptPolicies  map[serviceKey][]v1.KeptPolicy
}

type serviceKey struct {
	graphBuilder *traffic.Builder
	service      intent.Path
}

func newCallQuery(in QueryContext) *callQuery {
	return &callQuery{
		QueryContext:  in,
		latest:        in.State,
		confirmations: map[intent.Path]Confirmation{},
		states:        map[intent.Revision]*state.State{in.State.Revision(): in.State},
		endedStates:   map[*state.State]*state.State{in.State: in.State},
		evidence:      map[intent.Path]response.ClusterEvidence{},
		graphBuilders: map[*state.State]*traffic.Builder{},
		services:      map[serviceKey]*traffic.ServiceCalls{},
		divisions:     map[serviceKey]*clusterclass.Division{},
		keptPolicies:  map[serviceKey][]v1.KeptPolicy{},
		factKeys:      map[intent.Path]string{},
	}
}

// loadRevisions looks up the revisions that clusters have acknowledged.
func (in *callQuery) loadRevisions(clusters ...intent.Path) {
	missing := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { _, ok := in.confirmations[cluster]; return ok })
	confirmed := in.Confirmed(missing...)
	for _, cluster := range missing {
		in.confirmations[cluster] = confirmed[cluster]
		if in.State.IsShutOut(cluster) && !in.IsPast { // a quarantined or retired cluster never receives its empty configuration
			in.confirmations[cluster] = Confirmation{
				Revision: max(in.State.AcknowledgedSnapshot(cluster).Revision, in.State.InstallerStatus(cluster).Revision),
			}
		}
	}
}

// stateAt returns the State of a revision.
func (in *callQuery) stateAt(revision intent.Revision) *state.State {
	revision = min(revision, in.State.Revision())
	if in.states[revision] == nil {
		in.states[revision], _ = in.State.AsOf(revision)
	}
	return in.states[revision]
}

// stateOn returns the intents that are in effect on cluster if it has revision.
func (in *callQuery) stateOn(cluster intent.Path, revision intent.Revision) *state.State {
	st := in.stateAt(revision)
	if in.endedStates[st] == nil {
		in.endedStates[st] = st.WithDeadlines(in.Now)
	}
	if ended := in.endedStates[st]; ended != st && in.State.EndsAccessOffline(cluster) {
		st = ended
	}
	return st.ForCluster(cluster)
}

// evidenceOf returns the revision at which cluster is evaluated.
func (in *callQuery) evidenceOf(cluster intent.Path) response.ClusterEvidence {
	c, isKnown := in.evidence[cluster]
	if isKnown {
		return c
	}
	in.loadRevisions(cluster)
	confirmed := in.confirmations[cluster]
	c = response.ClusterEvidence{
		Cluster:   cluster.ClusterName(),
		Revision:  confirmed.Revision,
		IsCurrent: confirmed.Revision == in.State.Revision(),
	}
	if !c.IsCurrent || in.IsPast {
		c.Message = in.ExplainUnknown(cluster, c.Revision)
	}
	if c.Message == "" && in.stateAt(c.Revision).ForCluster(cluster).Get(cluster) == nil { // an installer may report any revision
		c.Revision = 0
		c.IsCurrent = false
		c.Message = in.ExplainUnknown(cluster, 0)
	}
	if c.Message == "" {
		c.ReceivedRevision = confirmed.Received
	}
	in.evidence[cluster] = c
	return c
}

// acknowledgedState returns the State that cluster has acknowledged, or the latest State if that is unknown.
func (in *callQuery) acknowledgedState(cluster intent.Path) *state.State {
	if c := in.evidenceOf(cluster); c.Message == "" {
		return in.stateOn(cluster, c.Revision)
	}
	return in.latest
}

func (in *callQuery) graphBuilderOf(st *state.State) *traffic.Builder {
	if in.graphBuilders[st] == nil {
		in.graphBuilders[st] = traffic.NewBuilder(st, clusterclass.NewFleet(in.CanSee, st))
	}
	return in.graphBuilders[st]
}

func (in *callQuery) callsOf(s *traffic.Builder, service *intent.Object) *traffic.ServiceCalls {
	key := serviceKey{s, service.Path}
	if in.services[key] == nil {
		in.services[key] = s.NewServiceCalls(service)
	}
	return in.services[key]
}

// divisionFor returns the division of st's clusters for the calls to the service or external service at callee. It is the
// finest division if st has no such intent, for example because callee is "".
func (in *callQuery) divisionFor(st *state.State, callee intent.Path) *clusterclass.Division {
	s := in.graphBuilderOf(st)
	key := serviceKey{s, callee}
	if in.divisions[key] == nil {
		r := clusterclass.Everything
		if st.Get(callee) != nil {
			r = clusterclass.RelevanceOf(s.States, []intent.Path{callee})
		}
		in.divisions[key] = s.DivisionBy(r)
	}
	return in.divisions[key]
}

// divide groups the clusters that are equivalent in st for the calls to callee.
func (in *callQuery) divide(st *state.State, callee intent.Path, clusters []intent.Path) [][]intent.Path {
	if len(clusters) < clusterclass.MinClassSize {
		return slices.Collect(slices.Chunk(clusters, 1))
	}
	return in.divisionFor(st, callee).Divide(clusters)
}

// A cohort holds clusters that have acknowledged the same intents.
type cohort struct {
	state    *state.State
	clusters []intent.Path
}

// cohortsOf groups clusters by what they have acknowledged. rest lists the clusters that are skipped because of maxRevisions.
func (in *callQuery) cohortsOf(clusters []intent.Path) (cohorts []cohort, rest []intent.Path) {
	type key struct {
		Confirmation
		state *state.State
	}
	in.loadRevisions(clusters...)
	indexes := map[key]int{}
	revisions := map[intent.Revision]bool{}
	for _, cluster := range clusters {
		k := key{in.confirmations[cluster], in.latest}
		if !revisions[k.Revision] && len(revisions) >= maxRevisions {
			rest = append(rest, cluster)
			continue
		}
		revisions[k.Revision] = true
		if k.Revision > 0 {
			k.state = in.stateOn(cluster, k.Revision)
		}

		i, isKnown := indexes[k]
		if !isKnown {
			i = len(cohorts)
			indexes[k] = i
			cohorts = append(cohorts, cohort{state: k.state})
		}
		cohorts[i].clusters = append(cohorts[i].clusters, cluster)
	}
	return cohorts, rest
}

// divideCohorts groups the clusters of each cohort that are equivalent for the calls to callee, both in the cohort's State
// and in the latest State.
func (in *callQuery) divideCohorts(callee intent.Path, cohorts []cohort) (classes [][]intent.Path) {
	for _, c := range cohorts {
		classes = append(classes, in.divide(c.state, callee, c.clusters)...)
	}
	return in.refine(classes, in.latest, callee)
}

// loadFactKeys looks up the keys of clusters' facts.
func (in *callQuery) loadFactKeys(clusters []intent.Path) {
	missing := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { _, ok := in.factKeys[cluster]; return ok })
	if in.FactKeys != nil {
		maps.Copy(in.factKeys, in.FactKeys(in.callee, missing...))
	}
}

// divideByFacts splits groups of calling clusters into clusters whose facts are also equivalent.
func (in *callQuery) divideByFacts(groups [][]intent.Path) (classes [][]intent.Path) {
	in.loadFactKeys(slices.Concat(groups...))
	for _, group := range groups {
		indexes := map[string]int{}
		for _, cluster := range group {
			i, isKnown := indexes[in.factKeys[cluster]]
			if !isKnown {
				i = len(classes)
				classes = append(classes, nil)
				indexes[in.factKeys[cluster]] = i
			}
			classes[i] = append(classes[i], cluster)
		}
	}
	return classes
}

// keepLargest returns at most limit classes, and the clusters of the other classes. It may reorder classes.
func keepLargest(classes [][]intent.Path, limit int) (kept [][]intent.Path, rest []intent.Path) {
	if len(classes) <= limit {
		return classes, nil
	}
	slices.SortStableFunc(classes, func(a, b []intent.Path) int { return len(b) - len(a) })
	return classes[:limit], slices.Concat(classes[limit:]...)
}

// tooManyClusters is the outcome of the calls from clusters that a list or a graph does not evaluate.
var tooManyClusters = unknown(response.CauseTooManyClusters, "", "Specify a single cluster.",
	"these clusters were not evaluated, because too many clusters differ in their settings, apps, revisions or health")

// refine splits groups into clusters that are also equivalent in st for the calls to callee. The result is sorted by path.
func (in *callQuery) refine(groups [][]intent.Path, st *state.State, callee intent.Path) (classes [][]intent.Path) {
	for _, group := range groups {
		classes = append(classes, in.divide(st, callee, group)...)
	}
	slices.SortFunc(classes, func(a, b []intent.Path) int { return slices.Compare(a[:1], b[:1]) })
	return classes
}

func (in *callQuery) canRead(p intent.Path) bool { return in.CanSee("", p) }

// name returns the kind and name of the object at p. It hides the name if the user may not read the object.
func (in *callQuery) name(p intent.Path) string {
	if !in.canRead(p) {
		return "another tenant's " + document.NounOf(p.Kind()).Singular
	}
	return document.Name(p)
}

// editFix returns a sentence that tells the user how to make change, such as "Widen the scope", to the object
// at p.
func (in *callQuery) editFix(change string, p intent.Path) string {
	if in.latest.IsInherited(p) {
		p = p.Group()
	} else if service := p.Service(); service != "" {
		p = service // the service's document contains all objects below it
	}
	if !in.canRead(p) || p.Kind() == intent.KindGeneratorResult {
		return change + ": ask an admin."
	}
	return change + ": `meshwright edit " + document.Name(p) + "`."
}

// maxCallerTraces limits the number of calls that are evaluated for a list of callers or a graph.
const maxCallerTraces = 5000

// canAskAbout reports whether the reader may read a service, or the question is about an app of the reader
// that the service declares as a client. Any other service must be treated as if it did not exist.
func (in *callQuery) canAskAbout(st *state.State, service intent.Path, q *Question) bool {
	if in.canRead(service) {
		return true
	}
	for client := range st.List(intent.KindClient, service) {
		group := intent.ClientGroup(client)
		app := client.ClientSpec().App
		qualifiesApp := func(groupName string) bool { return q.Client == groupName+"/"+app }
		isNamed := q.Client == app || slices.ContainsFunc(document.Spellings(group), qualifiesApp)
		if isNamed && in.canRead(group) {
			return true
		}
	}
	return false
}

// isForeign reports whether the call goes to a service that the reader may not read.
func (in *callQuery) isForeign(s *subject) bool {
	return !s.isExternal() && !in.canRead(s.service.Path)
}
