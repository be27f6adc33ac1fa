package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// getDiagnosis compares the facts of one cluster with its record and the intents.
func getDiagnosis(r *request) (*rest.Response, error) {
	p, err := r.existingPath()
	if err != nil {
		return nil, err
	}
	status := r.Delivery.Cluster(r.Context, r.State, p, func(intents ...intent.Path) bool { return r.CanSee(p, intents...) })
	return &rest.Response{Status: http.StatusOK, Body: r.Delivery.Diagnose(r.State, &status, r.readerOf(p))}, nil
}

// readerOf returns the caller as a reader of a cluster's findings.
func (r *request) readerOf(cluster intent.Path) delivery.Reader {
	return delivery.Reader{CanRead: r.CanRead, CanSee: func(p intent.Path) bool { return r.CanSee(cluster, p) }}
}
