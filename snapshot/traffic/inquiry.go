package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// An Inquiry has the sources from which calls are explained.
type Inquiry struct {
	Set *state.Set // the current one
	// Confirmed returns the revision that each of some clusters has confirmed, 0 for none.
	Confirmed func(clusters ...intent.Path) map[intent.Path]intent.Revision
	// ExplainUnknown says why the configuration of a cluster at its confirmed revision is unknown, or returns "".
	ExplainUnknown func(cluster intent.Path, confirmed intent.Revision) string
	// CanSee is as in a [Query], and must not be nil.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool
	// Examine may change the hops of each destination before the verdict follows from them, and returns notes. It may be nil.
	Examine func(Leg, *response.Destination) []string
}

// A Leg is a call from one cluster to another, or to the same.
type Leg struct {
	From, To intent.Path    // To is "" if the call reaches no cluster
	Service  *intent.Object // the inbound or outbound intent, or nil
	Port     int

	// These fields describe the calling app. The label and the account are "" if no intent states them.
	Group                             intent.Path
	App, Namespace, AppLabel, Account string

	// Judge returns the last hop at the pods for a caller with another identity, or without any for "" and "".
	// It is nil if the call reaches no cluster.
	Judge func(trustDomain, account string) response.Hop
}

// maxRevisions limits the earlier revisions among which the clusters of one list are judged. Each costs a
// walk through the history.
const maxRevisions = 32

// An inquiry keeps the configurations of clusters for one answer.
type inquiry struct {
	Inquiry
	latest *state.Set // has the changes of all rollouts that are not rolling back

	revisions     map[intent.Path]intent.Revision
	sets          map[intent.Revision]*state.Set
	confirmations map[intent.Path]response.Confirmation
	surveys       map[*state.Set]*survey
	services      map[serviceKey]*serviceCalls
}

type serviceKey struct {
	survey  *survey
	inbound intent.Path
}

func newInquiry(in Inquiry) *inquiry {
	return &inquiry{
		Inquiry: in, latest: withRollouts(in.Set), revisions: map[intent.Path]intent.Revision{}, sets: map[intent.Revision]*state.Set{in.Set.Revision(): in.Set},
		confirmations: map[intent.Path]response.Confirmation{}, surveys: map[*state.Set]*survey{}, services: map[serviceKey]*serviceCalls{},
	}
}

// loadRevisions finds the revisions that some clusters have confirmed.
func (in *inquiry) loadRevisions(clusters ...intent.Path) {
	missing := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { _, ok := in.revisions[cluster]; return ok })
	confirmed := in.Confirmed(missing...)
	for _, cluster := range missing {
		if in.revisions[cluster] = confirmed[cluster]; in.Set.IsQuarantined(cluster) { // it never gets its empty configuration
			in.revisions[cluster] = max(in.Set.ConfirmedSnapshot(cluster).Revision, in.Set.InstallerStatus(cluster).Revision)
		}
	}
}

// setAt returns the Set of a revision.
func (in *inquiry) setAt(revision intent.Revision) *state.Set {
	revision = min(revision, in.Set.Revision())
	if in.sets[revision] == nil {
		in.sets[revision], _ = in.Set.AsOf(revision)
	}
	return in.sets[revision]
}

// confirmationOf says by which revision a cluster is judged.
func (in *inquiry) confirmationOf(cluster intent.Path) response.Confirmation {
	c, isKnown := in.confirmations[cluster]
	if isKnown {
		return c
	}
	in.loadRevisions(cluster)
	c = response.Confirmation{Cluster: cluster.ClusterName(), Revision: in.revisions[cluster], IsCurrent: in.revisions[cluster] == in.Set.Revision()}
	if !c.IsCurrent {
		c.Message = in.ExplainUnknown(cluster, c.Revision)
	}
	if c.Message == "" && in.setAt(c.Revision).ForCluster(cluster).Get(cluster) == nil { // an installer may name any revision
		c.Revision, c.IsCurrent, c.Message = 0, false, in.ExplainUnknown(cluster, 0)
	}
	in.confirmations[cluster] = c
	return c
}

// confirmedSet returns the intents that a cluster has confirmed. If these are unknown, it returns the latest.
func (in *inquiry) confirmedSet(cluster intent.Path) *state.Set {
	if c := in.confirmationOf(cluster); c.Message == "" {
		return in.setAt(c.Revision).ForCluster(cluster)
	}
	return in.latest
}

func (in *inquiry) surveyOf(set *state.Set) *survey {
	if in.surveys[set] == nil {
		in.surveys[set] = newSurvey(set, newFleet(in.CanSee, set))
	}
	return in.surveys[set]
}

func (in *inquiry) callsOf(s *survey, inbound *intent.Object) *serviceCalls {
	key := serviceKey{s, inbound.Path}
	if in.services[key] == nil {
		in.services[key] = s.newServiceCalls(inbound)
	}
	return in.services[key]
}

// divideByConfirmed groups the like clusters that have confirmed the same intents. The rest are those that
// exceed maxRevisions.
func (in *inquiry) divideByConfirmed(clusters []intent.Path) (kinds [][]intent.Path, rest []intent.Path) {
	type key struct {
		revision intent.Revision
		set      *state.Set
	}
	in.loadRevisions(clusters...)
	var order []key
	members, revisions := map[key][]intent.Path{}, map[intent.Revision]bool{}
	for _, cluster := range clusters {
		k := key{in.revisions[cluster], in.latest}
		if !revisions[k.revision] && len(revisions) >= maxRevisions {
			rest = append(rest, cluster)
			continue
		}
		if revisions[k.revision] = true; k.revision > 0 {
			k.set = in.setAt(k.revision).ForCluster(cluster)
		}
		if members[k] == nil {
			order = append(order, k)
		}
		members[k] = append(members[k], cluster)
	}
	for _, k := range order {
		kinds = append(kinds, in.surveyOf(k.set).divide(members[k])...)
	}
	return in.refine(kinds, in.latest), rest
}

// refine divides groups of clusters into those that are alike in a Set, in path order.
func (in *inquiry) refine(groups [][]intent.Path, set *state.Set) (kinds [][]intent.Path) {
	for _, group := range groups {
		kinds = append(kinds, in.surveyOf(set).divide(group)...)
	}
	slices.SortFunc(kinds, func(a, b []intent.Path) int { return slices.Compare(a[:1], b[:1]) })
	return kinds
}

func (in *inquiry) canRead(p intent.Path) bool { return in.CanSee("", p) }

// name returns the kind and name of an object, if the reader may know them.
func (in *inquiry) name(p intent.Path) string {
	if !in.canRead(p) {
		return "another tenant's " + document.NounOf(p.Kind()).Singular
	}
	return document.Name(p)
}

// editFix returns a sentence that asks for a change of an object, such as "Widen the scope".
func (in *inquiry) editFix(change string, p intent.Path) string {
	if inbound := p.Inbound(); inbound != "" {
		p = inbound // its document has all objects within it
	}
	if !in.canRead(p) || p.Kind() == intent.KindGeneratorResult {
		return change + ": ask an admin."
	}
	return change + ": `meshwright edit " + document.Name(p) + "`."
}
