package intentapi

import (
	"path"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/intentapi/emco/restapi"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// route is one operation of the OpenAPI document, with its handler.
type route struct {
	rest.Route
	handler handler
}

const clusterTemplate = "/v2/clusters/{cluster}"

// routes returns the route table.
func routes() []route {
	all := []route{
		{rest.Route{Method: "GET", Template: "/healthz", BeforeReady: true, Public: true}, getHealth},
		{rest.Route{Method: "GET", Template: "/readyz", BeforeReady: true, Public: true}, getReadiness},
		{rest.Route{Method: "GET", Template: "/metrics", BeforeReady: true}, getMetrics},
		{rest.Route{Method: "GET", Template: "/v2/log-level", BeforeReady: true}, getLogLevel},
		{rest.Route{Method: "PUT", Template: "/v2/log-level", BeforeReady: true}, putLogLevel},
		{rest.Route{Method: "GET", Template: "/openapi.yaml", BeforeReady: true, Public: true}, getOpenAPIYAML},
		{rest.Route{Method: "GET", Template: "/openapi.json", BeforeReady: true, Public: true}, getOpenAPIJSON},
		{rest.Route{Method: "GET", Template: "/schema.json", BeforeReady: true, Public: true}, getDocumentSchema},
		{rest.Route{Method: "GET", Template: "/docs", BeforeReady: true, Public: true}, getDocumentation},
		{rest.Route{Method: "GET", Template: "/docs/{asset}", BeforeReady: true, Public: true}, getDocumentationAsset},
		{rest.Route{Method: "GET", Template: "/v2/status"}, compressed(getFleetStatus)},
		{rest.Route{Method: "GET", Template: "/v2/analysis"}, getFleetAnalysis},
		{rest.Route{Method: "GET", Template: "/v2/status/watch", Stream: true}, watchFleet},
		{rest.Route{Method: "GET", Template: "/v2/caller"}, getCaller},
		{rest.Route{Method: "GET", Template: "/v2/login", BeforeReady: true, Public: true}, getLogin},
		{rest.Route{Method: "GET", Template: "/v2/watch", Stream: true}, watchChanges},
		{rest.Route{Method: "GET", Template: "/v2/history"}, compressed(listHistory)},
		{rest.Route{Method: "GET", Template: "/v2/export"}, atMoment(getExport)},
		{rest.Route{Method: "GET", Template: "/v2/objects"}, compressed(searchObjects)},
		{rest.Route{Method: "GET", Template: "/v2/resolve"}, atMoment(resolveName)},
		{rest.Route{Method: "GET", Template: "/v2/table/{kind}"}, compressed(atMoment(getTable))},
		{rest.Route{Method: "GET", Template: "/v2/traffic"}, compressed(atMoment(getTraffic))},
		{rest.Route{Method: "GET", Template: "/v2/why"}, atMoment(getExplanation)},
		{rest.Route{Method: "GET", Template: "/v2/callers"}, compressed(atMoment(getCallers))},
		{rest.Route{Method: "GET", Template: "/v2/calls"}, compressed(atMoment(getAppCalls))},
		{rest.Route{Method: "GET", Template: "/v2/audited-calls"}, compressed(getAuditedCalls)},
		{rest.Route{Method: "POST", Template: "/v2/apply"}, applyDocuments},
		{rest.Route{Method: "GET", Template: "/v2/apply-sets"}, listApplySets},
		{rest.Route{Method: "GET", Template: "/v2/apply-sets/{applySet}"}, getApplySet},
		{rest.Route{Method: "POST", Template: "/v2/delete"}, deleteDocuments},
		{rest.Route{Method: "GET", Template: "/v2/diff"}, getDiff},
		{rest.Route{Method: "GET", Template: "/v2/rollouts"}, compressed(listRollouts)},
		{rest.Route{Method: "GET", Template: intent.KindRollout.Template(), Kind: intent.KindRollout}, getRollout},
		{rest.Route{Method: "GET", Template: "/v2/leases"}, listLeases},
		{rest.Route{Method: "GET", Template: leaseTemplate}, getLease},
		{rest.Route{Method: "PUT", Template: leaseTemplate}, putLease},
		{rest.Route{Method: "DELETE", Template: leaseTemplate}, deleteLease},
		{rest.Route{Method: "GET", Template: "/v2/members", BeforeReady: true}, listMembers},
		{rest.Route{Method: "POST", Template: "/v2/members"}, inviteMember},
		{rest.Route{Method: "DELETE", Template: memberTemplate}, removeMember},
		{rest.Route{Method: "POST", Template: memberTemplate + "/promote"}, promoteMember},
		{rest.Route{Method: "GET", Template: "/v2/backup"}, getBackup},
		{rest.Route{Method: "POST", Template: "/v2/backup"}, postBackup},
		{rest.Route{Method: "POST", Template: "/v2/resume"}, acceptTimeline},
		{
			rest.Route{
				Method: "GET", Template: clusterTemplate + "/bundle", Kind: intent.KindCluster,
				BasicAuth: true, ProjectView: true, ForInstallers: true,
			},
			getBundle,
		},
		{rest.Route{Method: "POST", Template: clusterTemplate + "/bundle", Kind: intent.KindCluster}, postBundle},
		{rest.Route{Method: "GET", Template: clusterTemplate + "/analysis", Kind: intent.KindCluster}, getClusterAnalysis},
		{rest.Route{Method: "GET", Template: clusterTemplate + "/diagnosis", Kind: intent.KindCluster}, getDiagnosis},
		{rest.Route{Method: "GET", Template: clusterTemplate + "/bundle/revisions", Kind: intent.KindCluster}, getBundleRevisions},
		{rest.Route{Method: "POST", Template: clusterTemplate + "/reports", Kind: intent.KindCluster}, postReport},
		{rest.Route{Method: "GET", Template: string(intent.MeshCAPath)}, getMeshCA},
		{rest.Route{Method: "POST", Template: string(intent.MeshCAPath)}, createMeshCA},
		{rest.Route{Method: "POST", Template: string(intent.MeshCAPath) + "/rotate"}, rotateMeshCA},
		{rest.Route{Method: "POST", Template: string(intent.MeshCAPath) + "/activate"}, activateRoot},
		{rest.Route{Method: "POST", Template: string(intent.MeshCAPath) + "/finish"}, finishRotation},
		{rest.Route{Method: "POST", Template: clusterTemplate + "/join-tokens", Kind: intent.KindCluster}, createJoinToken},
		{rest.Route{Method: "POST", Template: clusterTemplate + "/add", Kind: intent.KindCluster}, addCluster},
		{rest.Route{Method: "GET", Template: string(intent.SharedTokensPath)}, listSharedTokens},
		{rest.Route{Method: "POST", Template: string(intent.SharedTokensPath)}, createSharedToken},
		{rest.Route{Method: "GET", Template: string(intent.JoinRequestsPath)}, listJoinRequests},
		{rest.Route{Method: "POST", Template: intent.KindJoinRequest.Template() + "/approve", Kind: intent.KindJoinRequest}, approveAgent},
		{rest.Route{Method: "POST", Template: intent.KindJoinRequest.Template() + "/deny", Kind: intent.KindJoinRequest}, denyAgent},
		{rest.Route{Method: "POST", Template: "/v2/approve"}, approveExpectedAgents},
		{rest.Route{Method: "GET", Template: "/v2/gateway-addresses"}, compressed(listGatewayAddresses)},
		{rest.Route{Method: "PUT", Template: clusterTemplate + "/quarantine", Kind: intent.KindCluster}, quarantineCluster},
		{rest.Route{Method: "DELETE", Template: clusterTemplate + "/quarantine", Kind: intent.KindCluster}, releaseCluster},
		{rest.Route{Method: "PUT", Template: clusterTemplate + "/retirement", Kind: intent.KindCluster}, retireCluster},
		{rest.Route{Method: "GET", Template: "/v2/", BasicAuth: true}, pingRegistry},
		{rest.Route{Method: "GET", Template: registryTemplate + "/tags/list", Kind: intent.KindCluster, BasicAuth: true}, listTags},
		{
			rest.Route{Method: "GET", Template: registryTemplate + "/manifests/{reference}", Kind: intent.KindCluster, BasicAuth: true},
			getManifest,
		},
		{rest.Route{Method: "GET", Template: registryTemplate + "/blobs/{digest}", Kind: intent.KindCluster, BasicAuth: true}, getBlob},
		{
			rest.Route{Method: "GET", Template: registryTemplate + "/referrers/{digest}", Kind: intent.KindCluster, BasicAuth: true},
			listReferrers,
		},
	}
	for _, action := range []waves.Action{waves.Pause, waves.Resume, waves.Promote, waves.Complete, waves.Abort, waves.Forget} {
		all = append(all, route{
			rest.Route{Method: "POST", Template: intent.KindRollout.Template() + "/" + string(action), Kind: intent.KindRollout},
			controlRollout(action),
		})
	}
	all = append(all, objectRoutes()...)

	for _, adapted := range restapi.Routes() {
		serve := func(r *request) (*rest.Response, error) {
			return adapted.Handler(&restapi.Request{Request: r.Request, Latest: r.Store.State, Commit: r.commit})
		}
		if adapted.AcceptsAt {
			serve = atMoment(serve)
		}
		if i := slices.IndexFunc(all, func(r route) bool { return r.Route == adapted.Route }); i >= 0 {
			all[i].handler = shareWithEMCO(all[i].handler, serve)
		} else {
			all = append(all, route{adapted.Route, serve})
		}
	}
	return all
}

// objectRoutes returns the routes of the objects that users write.
func objectRoutes() (all []route) {
	for _, noun := range document.Nouns {
		kind := noun.Kind
		url := noun.Kind.URLTemplate()
		add := func(method, template string, h handler) {
			all = append(all, route{rest.Route{Method: method, Template: template, Kind: kind}, h})
		}
		add("GET", url, atMoment(getDocument))
		add("DELETE", url, deleteDocument)
		add("GET", url+"/history", compressed(getHistory))
		if kind.IsDelivered() {
			add("GET", url+"/status", compressed(getStatus))
		}
		if entryLists[kind] != "" {
			add("PUT", url, putEntry)
		}
		if kind.IsEntry() {
			continue
		}

		add("PUT", url, putDocument)
		add("PATCH", url, patchDocument)
		add("POST", url+"/rollback", rollBack)
		for _, list := range slices.Compact([]string{kind.ListURL(), path.Dir(url)}) {
			add("GET", list, compressed(atMoment(listDocuments)))
		}
	}
	return all
}

// compressed sets [rest.Response.MayCompress] for the responses of h.
func compressed(h handler) handler {
	return func(r *request) (*rest.Response, error) {
		resp, err := h(r)
		if err == nil {
			resp.MayCompress = true
		}
		return resp, err
	}
}

// shareWithEMCO returns the handler of a URL that is also one of EMCO's, as for projects and logical clouds. EMCO's
// clients can't ask for their format, so it is the default.
func shareWithEMCO(documents, adapter handler) handler {
	return func(r *request) (*rest.Response, error) {
		r.Gin.Header("Vary", "Accept")
		if r.IsForDocuments() {
			return documents(r)
		}
		return adapter(r)
	}
}

// ginPath converts a path template to gin's syntax.
func ginPath(template string) string {
	return strings.NewReplacer("{", ":", "}", "").Replace(template)
}
