// Package calls serves the routes that explain which calls are allowed and why, now or at an earlier revision.
//
// Start with [Service.Routes]. The handlers read the question, and the packages traffic and why answer it.
package calls

import (
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// Service serves the explanations of calls.
type Service struct {
	Delivery *delivery.Observer
}

// request is one request, together with the service that handles it.
type request struct {
	*handler.Request
	*Service
}

func (s *Service) bind(handle func(*request) (*rest.Response, error)) handler.Func {
	return func(r *handler.Request) (*rest.Response, error) { return handle(&request{r, s}) }
}

// Routes returns the routes of s.
func (s *Service) Routes() handler.Routes {
	return handler.Routes{
		{Method: "GET", Template: "/v2/traffic"}:        handler.Compressed(handler.AtMoment(s.bind(getTraffic))),
		{Method: "GET", Template: "/v2/why"}:            handler.AtMoment(s.bind(getExplanation)),
		{Method: "GET", Template: "/v2/callers"}:        handler.Compressed(handler.AtMoment(s.bind(getCallers))),
		{Method: "GET", Template: "/v2/caller-periods"}: handler.Compressed(s.bind(getCallerPeriods)),
		{Method: "GET", Template: "/v2/calls"}:          handler.Compressed(handler.AtMoment(s.bind(getAppCalls))),
		{Method: "GET", Template: "/v2/audited-calls"}:  handler.Compressed(s.bind(getAuditedCalls)),
	}
}
