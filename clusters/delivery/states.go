package delivery

import (
	"context"
	"fmt"
	"strconv"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/controllers/generators"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
)

// States computes the conditions of many clusters and intents for a single request. It queries the other nodes
// once, and evaluates each intent once per cluster class.
type States struct {
	observation *observation
	stored      *storedProgress
	history     *history
	failures    map[intent.Path]int // the number of external generator failures, by cluster
	canRead     func(intent.Path) bool
	behind      func() []intent.Path   // clusters that may have objects that no intent generates anymore
	exactSince  func() intent.Revision // the earliest revision for which the history has all intents

	byCluster map[intent.Path]*clusterClass
	byKey     map[classKey]*clusterClass

	// Consecutive parts of one service, such as its clients, share the snapshots of that service.
	unit *history

	// Deliveries counts the (intent, cluster class) pairs whose objects have been examined so far.
	Deliveries int
}

// NewStates returns a States for st, after waiting for the snapshot cache as [Observer.Fleet] does. Only
// problems of intents that canRead allows are considered.
func (o *Observer) NewStates(ctx context.Context, st *state.State, canRead func(intent.Path) bool) *States {
	o.waitForCache(ctx, func() bool { return o.isBuilt(st.Revision()) && o.Snapshots.IsComplete() })
	var only []intent.Path
	if st.Len(intent.KindCluster) <= maxDetailedReports {
		for cluster := range st.List(intent.KindCluster, "") {
			only = append(only, cluster.Path)
		}
	}
	s := o.newStatesWithoutObservation(st, canRead)
	s.observation = o.observe(ctx, st, only...)
	s.failures = o.generatorReport(ctx, st, generators.Query{}).FailureCounts
	return s
}

func (o *Observer) newStatesWithoutObservation(st *state.State, canRead func(intent.Path) bool) *States {
	stored := o.newStoredProgress(st, o.isBuilt(st.Revision()))
	return &States{
		stored: stored, history: o.newHistory(st), canRead: canRead, behind: sync.OnceValue(stored.behind),
		byCluster: map[intent.Path]*clusterClass{}, byKey: map[classKey]*clusterClass{},
		exactSince: sync.OnceValue(func() intent.Revision {
			since, _ := st.ExactSince("")
			return since
		}),
	}
}

// SilentMembers returns the nodes that did not respond.
func (s *States) SilentMembers() []string { return s.observation.silent }

// Cluster returns the status of a cluster, without its connections, problems and warnings.
func (s *States) Cluster(cluster intent.Path) response.ClusterStatus {
	return s.observation.briefStatus(cluster, s.stored.isBuilt, s.failures).ClusterStatus
}

// Intent summarizes the result of [Observer.Intent] for the stored intent p, as the number of clusters in each
// sync state and each health state.
func (s *States) Intent(ctx context.Context, p intent.Path) (syncs, healths response.Tally) {
	syncs = response.Tally{}
	healths = response.Tally{}
	q := s.newIntentQuery(ctx, s.observation.Observer, p, 0)
	q.omitsObjects = true
	for members, d := range q.deliveries(state.UniteClusters(q.affected, s.behind())) {
		syncs[d.Sync.State] += len(members)
		healths[d.Health.State] += len(members)
	}
	return syncs, healths
}

// A clusterClass represents the clusters that have the same configuration and have sent equivalent reports about it.
type clusterClass struct {
	*evidence // from any cluster in the class; nil if the cluster's snapshot is not built yet
	health    *health.Report
	isInSync  bool              // the whole cluster is in sync, even if it is offline
	revisions []intent.Revision // the revisions that the clusters are known to have received, and may still have
}

type classKey struct {
	wantedKey
	health, reports string
}

func (s *States) classOf(cluster intent.Path) *clusterClass {
	if c := s.byCluster[cluster]; c != nil {
		return c
	}
	summary := s.observation.Snapshots.Summary(cluster)
	if summary == nil || !s.stored.isBuilt {
		return &clusterClass{health: s.observation.healthOf(cluster, new(s.observation.xdsStatus(cluster)))}
	}
	e := s.observation.evidence(summary)
	c := &clusterClass{evidence: e, health: s.observation.healthOf(cluster, &e.xds)}
	isSettled := s.stored.isSettled(cluster)
	acknowledged, sent := e.latestRevisions()
	c.revisions = []intent.Revision{e.xdsRevision(), e.istiodRevision, acknowledged, sent}

	// The key omits timestamps, addresses and proxy counts, which differ for every cluster.
	missingReport, _ := e.explainMissingReport()
	reports := fmt.Appendln(nil, c.revisions, isSettled, e.isPlanned(), e.xds.Connectivity, e.isViaAgent(), e.expectsXDS(),
		e.isReportCurrent, e.isReportExpired(), e.awaitsFirstIstiod(), missingReport)
	for _, t := range e.xds.Types {
		reports = append(reports, t.Type...)
		for _, v := range []*response.VersionAt{t.Sent, t.Acknowledged} {
			reports = strconv.AppendBool(reports, v != nil && v.Version == t.Wanted)
		}
		if t.Rejected != nil {
			reports = fmt.Appendln(reports, t.Rejected.Version, t.Rejected.Message)
		}
	}
	if a := e.agent; a != nil {
		reports = fmt.Appendln(reports, a.Revision, a.PauseReason, a.AckError, a.ReadError, a.OnlyRelays, a.UnusedCount(),
			a.Unused, a.Extraneous, a.ExtraneousObjects)
	}
	if i := e.state.ClusterStatus(cluster).Installer; i != nil {
		reports = fmt.Appendln(reports, i.Version, i.Revision, i.IsFromAgent, i.Error, i.Failed, i.Failures)
		if e.installer.State != response.StateInSync {
			c.revisions = append(c.revisions, i.Revision)
		}
	}

	key := classKey{wantedKey: wantedKey{summary.View(), summary.Delivery}, health: c.health.Key(), reports: string(reports)}
	if s.byKey[key] == nil {
		c.isInSync = (isSettled || e.xds.Connectivity == response.Connected) && len(e.sync(e.requireAll())) == 0
		s.byKey[key] = c
	}
	s.byCluster[cluster] = s.byKey[key]
	return s.byKey[key]
}
