package calls

import (
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// getAppCalls lists an app's declared calls, and the calls from and to the app that proxies have reported.
func getAppCalls(r *request) (*rest.Response, error) {
	cluster, err := r.ClusterParameter()
	if err != nil {
		return nil, err
	}
	if r.Gin.Query("app") == "" {
		return nil, rest.InvalidParameter("app", "must name an app")
	}
	in, examiner := r.queryContext()
	out, err := why.ListAppCalls(r.Context, in, why.Question{Client: r.Gin.Query("app"), Cluster: cluster})
	if err != nil {
		return nil, err
	}

	out.FailedCalls = []response.FailedCall{}
	if r.Present != nil {
		out.Verdict = r.verdictOfApp(out)
		out.Notes = r.pastNotes()
		out.Clusters = []response.ClusterEvidence{}
		return &rest.Response{Status: http.StatusOK, Body: out}, nil
	}

	// Only the callee's proxy knows that it refused a call, so the other clusters' records matter too.
	for i, c := range out.Clusters {
		reporter := intent.ParseClusterName(c.Cluster)
		report := examiner.Report(reporter)
		out.Clusters[i].Health = report.Condition("")
		for _, call := range report.FailedCalls(func(p intent.Path) bool { return r.CanSee(reporter, p) }) {
			if r.involvesApp(&call, out) {
				out.FailedCalls = append(out.FailedCalls, call)
			}
		}
	}
	slices.SortStableFunc(out.FailedCalls, func(a, b response.FailedCall) int {
		return slices.Index(response.Levels, a.Level) - slices.Index(response.Levels, b.Level)
	})
	out.Reporting = examiner.Report(intent.ParseClusterName(out.Cluster)).Reporting(r.State)
	out.Verdict = r.verdictOfApp(out)
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}

// involvesApp reports whether a failed call may have come from the app on its cluster, or was directed at it.
func (r *request) involvesApp(call *response.FailedCall, app *response.AppCalls) bool {
	if call.Cluster != app.Cluster {
		return call.Client == app.App && call.Identity != ""
	}
	service := r.State.Get(call.Service)
	isCallee := service != nil && document.FullName(service.Path.Group())+"/"+service.ServiceSpec().App == app.App
	return call.Client == app.App || call.Reporter == app.App || isCallee
}

// verdictOfApp returns [response.AppCalls.Verdict]. The refusal of a stranger doesn't count, because it means
// that the policy works.
func (r *request) verdictOfApp(app *response.AppCalls) response.Verdict {
	isRefused := slices.ContainsFunc(app.Calls, func(c response.DeclaredCall) bool { return c.Verdict == response.VerdictRefused })
	isUncertain := len(app.Calls) == 0 || slices.ContainsFunc(app.Calls, func(c response.DeclaredCall) bool { return !c.IsPassable() })

	trustDomain := r.State.Get(intent.ParseClusterName(app.Cluster)).ClusterSpec().TrustDomain
	for _, call := range app.FailedCalls {
		isOwn := call.Client == app.App && (call.Identity == "" || strings.HasPrefix(call.Identity, trustDomain+"/"))
		isRecent := r.Delivery.Now().Sub(call.LastSeen) < intent.RecentFailedCallAge
		project, _, _ := strings.Cut(app.App, "/")
		isSameProject := strings.HasPrefix(call.Reporter, project+"/") // another project's pod could forge the record
		switch isLocal := call.Cluster == app.Cluster; {
		case call.Reason == intent.FailureAudited:
		case call.IsDeclared: // as in the explanation of one call
			isUncertain = isUncertain || (call.IsPersistent && (isOwn || isLocal))
		case !isOwn || !isRecent:
		case call.Reason == intent.FailureDenied && isLocal && isSameProject: // other clusters may share the trust domain
			isRefused = true
		default:
			isUncertain = true
		}
	}

	switch {
	case isRefused:
		return response.VerdictRefused
	case isUncertain, app.OtherClusters > 0:
		return response.VerdictUnknown
	}
	return response.VerdictAllowed
}
