package calls

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/diagram"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// getTraffic returns the call graph. For the fleet it is based on the stored intents, and for one cluster on
// the revision that the cluster has acknowledged. The outcomes are always those of [getExplanation].
func getTraffic(r *request) (*rest.Response, error) {
	cluster, err := r.ClusterParameter()
	if err != nil {
		return nil, err
	}
	wantsDrawing, err := r.BoolParameter("drawing")
	if err != nil {
		return nil, err
	}
	top, err := r.PathParameter()
	if err != nil {
		return nil, err
	}
	q := traffic.Query{Path: top, Cluster: cluster, CanSee: r.CanSee}
	st, note := r.trafficSource(cluster)
	if r.Present != nil { // the two ends of a call may have been in different waves
		held := r.State
		for _, o := range r.State.ActiveRollouts() {
			held = held.WithHold(o)
		}
		q.Alternatives = []*state.State{r.State, held}
	}
	build := r.evaluateGraph
	if wantsDrawing {
		build = r.drawGraph
	}
	graph, err := build(st, q)
	if errors.Is(err, traffic.ErrTooLarge) {
		return nil, problem.New(http.StatusUnprocessableEntity, err.Error())
	}
	if err != nil {
		return nil, err
	}
	graph.Note = note
	if !r.CanReadAllProjects() && (cluster == "" || r.FiltersCluster(cluster)) {
		const filtered = "this graph shows only the calls to services that you may read: `meshwright why APP` also lists an app's calls to other projects"
		graph.Note = strings.TrimSuffix(filtered+"; "+note, "; ")
	}
	return &rest.Response{Status: http.StatusOK, Body: graph}, nil
}

// evaluateGraph returns the complete call graph with its outcomes.
func (r *request) evaluateGraph(st *state.State, q traffic.Query) (*response.Traffic, error) {
	graph, err := traffic.NewGraph(r.Context, st, q)
	if err != nil {
		return nil, err
	}
	in, _ := r.queryContext()
	return graph, why.AddOutcomes(r.Context, in, graph, q.Cluster)
}

// drawGraph returns the call graph with its drawing, or only its size if the graph is too large to draw.
func (r *request) drawGraph(st *state.State, q traffic.Query) (*response.Traffic, error) {
	size, err := traffic.MeasureGraph(r.Context, st, q)
	if err != nil {
		return nil, err
	}
	if !diagram.Fits(size.Boxes, size.Arrows) {
		return &response.Traffic{TooLarge: size}, nil
	}

	graph, err := r.evaluateGraph(st, q)
	if err != nil {
		return nil, err
	}
	graph.Drawing, _ = diagram.Draw(graph) // a graph whose layout fails is still useful as a list
	return graph, nil
}

// trafficSource returns the State for cluster's call graph, or for the fleet's if cluster is "". If any of
// these clusters is behind, note explains which revision the graph shows.
func (r *request) trafficSource(cluster intent.Path) (st *state.State, note string) {
	if r.Present != nil {
		return r.pastTrafficSource(cluster)
	}
	if cluster == "" {
		if behind := r.Delivery.Behind(r.Context, r.State); len(behind) > 0 {
			names := response.AbbreviateClusters(intent.ClusterNames(natural.Sorted(behind)))
			note = "this graph shows the calls that the stored intents allow, but they have not been acknowledged by " + names + "; specify a cluster to see the calls that are in effect there"
		}
		return r.State, note
	}
	name := cluster.ShortClusterName()
	confirmed := r.Delivery.Acknowledged(r.Context, r.State, cluster)[cluster]
	if confirmed == r.State.Revision() {
		return r.State.ForCluster(cluster), ""
	}
	if reason := delivery.ExplainUnknownRevision(r.State, cluster, confirmed); reason != "" {
		return r.State.ForCluster(cluster), fmt.Sprintf("this graph shows the desired calls for %s, because %s", name, reason)
	}
	st, _ = r.State.AsOf(confirmed)
	return st.ForCluster(cluster), fmt.Sprintf("this graph shows the calls at revision %s, the last revision that %s acknowledged; the cluster's status lists the pending changes",
		confirmed, name)
}

// pastTrafficSource is like [request.trafficSource] for an earlier revision.
func (r *request) pastTrafficSource(cluster intent.Path) (st *state.State, note string) {
	notes := r.pastNotes()
	if slices.ContainsFunc(r.State.ActiveRollouts(), r.isAffectedBy) {
		notes = append(notes, "A rollout was in progress, so an arrow's rules may not have applied on every cluster. Run `meshwright why` for the rules that did.")
	}
	st = r.State
	if cluster != "" {
		st = st.ForCluster(cluster)
	}
	return st, strings.Join(notes, " ")
}

// isAffectedBy reports whether the caller may read any of the objects that a rollout changes.
func (r *request) isAffectedBy(rollout *intent.Object) bool {
	return slices.ContainsFunc(rollout.RolloutSpec().Paths(), r.CanRead)
}
