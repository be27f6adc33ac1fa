package intentapi

import (
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// acceptTimeline lets the agents of some clusters take the store's configuration, whatever they
// lose by it. Many clusters take several transactions, and the request can be repeated.
func acceptTimeline(r *request) (*rest.Response, error) {
	if err := r.catchUp(); err != nil {
		return nil, err
	}
	clusters, err := r.clustersToAccept()
	if err != nil {
		return nil, err
	}
	answer := response.Acceptance{Timeline: r.State.Timeline().ID, Revision: r.State.Revision()}
	var warnings []string
	for batch := range slices.Chunk(clusters, intent.MaxOps) {
		done, err := r.commitLatest(func() (ops []intent.Op, _ error) {
			if r.State.Timeline().ID != answer.Timeline {
				return nil, problem.New(http.StatusConflict, "the store was restored during the request: check the status of the clusters, and accept them again")
			}
			for _, cluster := range batch {
				ops = append(ops, r.State.Accept(cluster, r.Now()))
			}
			return ops, nil
		})
		if err != nil {
			return nil, err
		}
		answer.Revision, warnings = done.Revision, done.Warnings
	}
	answer.Clusters = r.State.NameClusters(&answer.ClusterGroups, clusters)
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: answer.Revision, Warnings: warnings}, nil
}

// clustersToAccept returns the clusters that the query names or selects, in path order. A report
// selects only its own cluster, and only if it is about the store's current timeline.
func (r *request) clustersToAccept() (clusters []intent.Path, err error) {
	names, hasSelector := strings.FieldsFunc(r.Gin.Query("cluster"), func(c rune) bool { return c == ',' }), r.Gin.Query("labelSelector") != ""
	onlyHeld, err := r.BoolParameter("held")
	if err != nil {
		return nil, err
	}
	selector, err := r.labelSelector()
	if err != nil {
		return nil, err
	}
	if isSelecting := hasSelector || onlyHeld; isSelecting == (len(names) > 0) {
		return nil, rest.InvalidParameter("cluster", "must be given, or else labelSelector or held=true")
	}
	for _, name := range names {
		cluster := intent.ParseClusterName(name)
		if cluster == "" {
			return nil, rest.InvalidParameter("cluster", "must list clusters as provider/cluster, separated by commas")
		}
		if r.State.Get(cluster) == nil {
			return nil, r.notFound(referenceTo(cluster), response.WithoutDeleted)
		}
		clusters = append(clusters, cluster)
	}
	if len(names) > 0 {
		return slices.Compact(slices.Sorted(slices.Values(clusters))), nil
	}
	for o := range r.State.List(intent.KindCluster, "") {
		report := r.State.AgentStatus(o.Path).Report
		isHeld := report != nil && report.Hold != nil && report.Hold.Timeline == r.State.Timeline().ID
		if r.State.HasAgent(o.Path) && (isHeld || !onlyHeld) && selector.Matches(labels.Set(o.Metadata.Labels)) {
			clusters = append(clusters, o.Path)
		}
	}
	return clusters, nil
}
