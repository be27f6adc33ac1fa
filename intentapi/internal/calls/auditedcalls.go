package calls

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// getAuditedCalls summarizes the audited calls to a group's apps on all clusters.
func getAuditedCalls(r *request) (*rest.Response, error) {
	group, err := r.PathParameter()
	if err != nil {
		return nil, err
	}
	_, kind, err := intent.ParsePath(string(group))
	if err != nil || kind != intent.KindGroup {
		return nil, rest.InvalidParameter("path", "must be the path of a group")
	}
	if !r.CanRead(group) || r.State.Get(group) == nil {
		return nil, intent.Errorf(intent.NotFound, "%s not found", document.Name(group))
	}

	clusters, withoutSidecars := auditingClusters(r.State, group)
	examiner := r.Delivery.NewCallExaminer(r.Context, r.State, r.CanSee)
	examiner.Load(clusters...)
	out := &response.AuditedCalls{}
	counts := map[response.AuditedCall]int{}
	for _, cluster := range clusters {
		if err := r.Context.Err(); err != nil {
			return nil, err
		}
		switch reporting := examiner.Report(cluster).Reporting(r.State); {
		case !reporting.IsSetUp() || withoutSidecars.Has(cluster):
			out.Off++
		case reporting == response.ReportingStale:
			out.Stale++
		default:
			out.Current++
		}
		for call := range auditedCallsIn(examiner.Report(cluster).FailedCalls(func(p intent.Path) bool { return p == group })) {
			counts[call]++
		}
	}

	calls := slices.SortedFunc(maps.Keys(counts), func(a, b response.AuditedCall) int {
		return cmp.Or(counts[b]-counts[a], cmp.Compare(a.App, b.App), a.PodPort-b.PodPort, cmp.Compare(a.Namespace, b.Namespace),
			cmp.Compare(a.ServiceAccount, b.ServiceAccount))
	})
	out.Omitted = max(0, len(calls)-response.MaxAuditedCalls)
	for _, call := range calls[:len(calls)-out.Omitted] {
		call.Clusters = counts[call]
		out.Calls = append(out.Calls, call)
	}
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}

// auditingClusters returns the clusters that run an audited service of group, and those among them on which such a
// service may have ambient pods, which report nothing.
func auditingClusters(st *state.State, group intent.Path) (clusters []intent.Path, withoutSidecars sets.Set[intent.Path]) {
	withoutSidecars = sets.New[intent.Path]()
	for service := range st.List(intent.KindService, group) {
		if !service.ServiceSpec().IsAudited() {
			continue
		}
		servers := topology.ServerClusters(st, service)
		clusters = state.UniteClusters(clusters, servers)
		for _, cluster := range servers {
			if st.MayUseAmbient() && topology.DataPlane(st, group, service.ServiceSpec().App, st.Get(cluster)).HasZtunnel() {
				withoutSidecars.Insert(cluster)
			}
		}
	}
	return clusters, withoutSidecars
}

// auditedCallsIn returns the distinct audited calls among the records of one cluster, without their counts.
func auditedCallsIn(records []response.FailedCall) sets.Set[response.AuditedCall] {
	calls := sets.New[response.AuditedCall]()
	for _, c := range records {
		if c.Reason != intent.FailureAudited || !c.IsIncoming {
			continue
		}
		_, account, _ := strings.Cut(c.Identity, "/ns/")
		call := response.AuditedCall{App: c.Reporter[strings.LastIndexByte(c.Reporter, '/')+1:], PodPort: c.PodPort}
		call.Namespace, call.ServiceAccount, _ = strings.Cut(account, "/sa/")
		calls.Insert(call)
	}
	return calls
}
