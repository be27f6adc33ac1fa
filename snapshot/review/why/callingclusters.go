package why

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// appClusters returns the clusters on which the subject's app is placed, now or in the configuration that they still have.
// It includes quarantined clusters, which keep allowing their own calls. undecided lists the clusters that are behind, and whose
// configuration is unknown.
func (in *callQuery) appClusters(s *subject) (clusters, undecided []intent.Path) {
	placed := s.clustersOf(s.known, &s.app)
	group := s.known.Get(s.app.group)
	if group == nil {
		return placed, nil
	}
	var others []intent.Path
	for record := range in.latest.List(intent.KindCluster, "") {
		if !sorted.Contains(placed, record.Path) && !record.IsRetired() {
			others = append(others, record.Path)
		}
	}
	in.loadRevisions(others...)

	var former []intent.Path
	revisions := map[intent.Revision]bool{}
	for _, cluster := range others {
		revision := in.confirmations[cluster].Revision
		hasSamePlacements := revision >= max(group.Revision(), in.latest.Get(cluster).Revision()) && len(in.latest.ActiveRollouts()) == 0
		if revision == 0 || hasSamePlacements {
			continue
		}
		isOverLimit := !revisions[revision] && len(revisions) >= maxRevisions
		if isOverLimit || in.evidenceOf(cluster).Message != "" {
			undecided = append(undecided, cluster)
			continue
		}
		revisions[revision] = true
		if in.wasAppPlaced(s, cluster) {
			former = append(former, cluster)
		}
	}
	isDeleted := func(cluster intent.Path) bool { return in.latest.Get(cluster) == nil }
	return slices.DeleteFunc(slices.Clone(state.UniteClusters(placed, former)), isDeleted), undecided
}

// explainEverywhere explains a call from each cluster that runs the app. It shows the hops for the rarest verdict, because that
// is usually the one in question.
func (in *callQuery) explainEverywhere(ctx context.Context, q Question) (*response.Explanation, error) {
	s, err := in.findCall(&q)
	if err != nil {
		return nil, err
	}
	clusters, undecided := in.appClusters(s)
	if !in.isForeign(s) { // see newSubject
		clusters = state.UniteClusters(clusters, undecided)
	}
	if len(clusters) <= 1 {
		q.Cluster = cmp.Or(clusters...)
		return in.explainOnCluster(ctx, q)
	}

	classes, rest := in.divideCallers(s.servicePath(), clusters, in.acknowledgedStates(in.servingClusters(s)))
	in.callee = s.service
	classes, tooMany := keepLargest(in.divideByFacts(classes), maxCallerTraces)
	var rows callerRows
	in.isList = true
	for _, class := range classes {
		q.Cluster = class[0]
		onCluster, err := in.newSubject(&q)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		e, _ := in.explain(onCluster)
		if in.isForeign(onCluster) {
			e = redactExplanation(e)
		}
		rows.add(keyOfRow(e), class)
	}
	in.isList = false
	rows.add(rowKey{actual: tooManyClusters}, append(rest, tooMany...))

	counts := map[string]int{}
	for key, members := range rows.clusters {
		counts[key.actual.Label()] += len(members)
	}
	rarest := slices.MinFunc(rows.order, func(a, b rowKey) int { return counts[a.actual.Label()] - counts[b.actual.Label()] })
	q.Cluster = rows.clusters[rarest][0]
	e, err := in.explainOnCluster(ctx, q)
	if err != nil {
		return nil, err
	}

	e.Callers = rows.list(s.known, &e.ClusterGroups, e.Client, e.Port)
	if len(counts) > 1 {
		e.Outcome = unknown(response.CauseDiffersByCluster, "", e.Fix, "the verdict differs by cluster: %s", describeCounts(counts))
	}
	hasOtherRequests := func(key rowKey) bool { return key.actual.Message != e.Message }
	if e.Cause == response.CauseDependsOnRequest && slices.ContainsFunc(rows.order, hasOtherRequests) {
		e.Message = "the allowed requests differ by cluster"
	}
	return e, nil
}

// describeCounts returns a text such as "allowed on 1, refused on 299".
func describeCounts(clustersByVerdict map[string]int) string {
	var parts []string
	for verdict, count := range clustersByVerdict {
		parts = append(parts, fmt.Sprint(verdict, " on ", count))
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

// callerRows groups the clusters of one app by the outcome of its call. The zero value is ready to use.
type callerRows struct {
	order    []rowKey
	clusters map[rowKey][]intent.Path
}

type rowKey struct {
	identity        string
	actual, pending response.Outcome
}

// servingClusters returns the clusters that run the subject's service, now or in the configuration that they still have.
func (in *callQuery) servingClusters(s *subject) []intent.Path {
	if s.isExternal() {
		return nil
	}
	server := *s
	server.app = workload{group: s.service.Path.Group(), name: s.service.ServiceSpec().App}
	clusters, _ := in.appClusters(&server) // undecided clusters would use up the revisions that are evaluated for known servers
	return clusters
}

// acknowledgedStates returns the latest State, and those that servers have acknowledged. A cluster that is behind may still admit a
// revoked client.
func (in *callQuery) acknowledgedStates(servers []intent.Path) []*state.State {
	states := []*state.State{in.latest}
	cohorts, _ := in.cohortsOf(servers)
	for _, class := range in.divideCohorts("", cohorts) {
		if st := in.acknowledgedState(class[0]); !slices.Contains(states, st) {
			states = append(states, st)
		}
	}
	return states
}

// divideCallers is like [callQuery.divideCohorts], but the clusters of a class are also equivalent in all of states. rest
// lists the clusters that are skipped because of maxRevisions.
func (in *callQuery) divideCallers(
	callee intent.Path,
	clusters []intent.Path,
	states []*state.State,
) (classes [][]intent.Path, rest []intent.Path) {
	cohorts, rest := in.cohortsOf(clusters)
	classes = in.divideCohorts(callee, cohorts)
	for _, st := range states {
		classes = in.refine(classes, st, callee)
	}
	return classes, rest
}

func keyOfRow(e *response.Explanation) rowKey {
	key := rowKey{identity: e.Identity, actual: e.Outcome}
	if e.Pending != nil && e.Pending.Outcome != e.Outcome {
		key.pending = e.Pending.Outcome
	}
	return key
}

func (r *callerRows) add(key rowKey, members []intent.Path) {
	if len(members) == 0 {
		return
	}
	if r.clusters == nil {
		r.clusters = map[rowKey][]intent.Path{}
	}
	if r.clusters[key] == nil {
		r.order = append(r.order, key)
	}
	r.clusters[key] = append(r.clusters[key], members...)
}

// list returns the rows, and appends the groups of clusters that they name to groups.
func (r *callerRows) list(st *state.State, groups *[]response.ClusterGroup, client string, port int) (rows []response.CallerAccess) {
	for _, key := range r.order {
		row := response.CallerAccess{Client: client, Identity: key.identity, Port: port, Outcome: key.actual}
		row.Clusters = topology.NameClusters(st, groups, sorted.Unique(r.clusters[key]))
		if key.pending.Verdict != "" {
			row.Pending = &key.pending
		}
		rows = append(rows, row)
	}
	return rows
}
