package intentapi

import (
	"errors"
	"net/http"

	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/diagram"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// getTraffic returns who may call whom.
func getTraffic(r *request) (*rest.Response, error) {
	cluster, err := r.clusterParameter()
	if err != nil {
		return nil, err
	}
	q := traffic.Query{Path: r.pathParameter(), Cluster: cluster, CanSee: r.CanSee}
	graph, err := traffic.NewGraph(r.Set, q)
	if err == nil {
		graph.Columns = diagram.Columns(graph)
	}
	return trafficResponse(graph, err)
}

// getOutage returns the impact that the loss of a cluster would have on the others.
func getOutage(r *request) (*rest.Response, error) {
	cluster, err := r.existingPath()
	if err != nil {
		return nil, err
	}
	outage, err := traffic.NewOutage(r.Set, cluster, r.CanSee)
	return trafficResponse(outage, err)
}

func trafficResponse(body any, err error) (*rest.Response, error) {
	if errors.Is(err, traffic.ErrTooLarge) {
		return nil, problem.New(http.StatusUnprocessableEntity, err.Error())
	}
	return &rest.Response{Status: http.StatusOK, Body: body}, err
}
