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

// acceptTimeline lets the selected clusters' agents resume paused updates, even if that deletes or reverts
// objects. A large selection is written in several transactions, and the request is safe to repeat.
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
				return nil, problem.New(http.StatusConflict, "the store was restored during the request; check the clusters' status and accept them again")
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

// clustersToAccept returns the clusters that the query names or selects, in path order. With paused=true, a
// cluster is selected only if its own agent has reported a paused update for the store's current timeline.
func (r *request) clustersToAccept() (clusters []intent.Path, err error) {
	names, hasSelector := strings.FieldsFunc(r.Gin.Query("cluster"), func(c rune) bool { return c == ',' }), r.Gin.Query("labelSelector") != ""
	onlyPaused, err := r.BoolParameter("paused")
	if err != nil {
		return nil, err
	}
	selector, err := r.labelSelector()
	if err != nil {
		return nil, err
	}
	if isSelecting := hasSelector || onlyPaused; isSelecting == (len(names) > 0) {
		return nil, rest.InvalidParameter("cluster", "specify either this parameter, or labelSelector or paused=true")
	}
	for _, name := range names {
		cluster := intent.ParseClusterName(intent.FullClusterName(name))
		if cluster == "" {
			return nil, rest.InvalidParameter("cluster", "must list clusters such as shop-1, separated by commas")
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
		isHeld := report != nil && report.PausedUpdate != nil && report.PausedUpdate.Timeline == r.State.Timeline().ID
		if r.State.HasAgent(o.Path) && (isHeld || !onlyPaused) && selector.Matches(labels.Set(o.Metadata.Labels)) {
			clusters = append(clusters, o.Path)
		}
	}
	return clusters, nil
}
