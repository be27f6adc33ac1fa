// Package traffic says who may call whom: which identity can call which service, with which
// permissions, to which clusters its calls go, and how they are secured.
//
// It has no rules of its own. Routes come from the route tables of package plan. Permissions come from
// all policies that a cluster gets, generated and raw, evaluated as Istio does. A raw object is that of
// an Istio resource or an external generator. One whose effect the package can't judge is named in
// [response.Way.NotEvaluated].
//
//	survey.go              collects calls; servicecalls.go has those of one service
//	rawobject.go           finds raw objects, and the pods that they select
//	access.go              the verdict of a service's pods; evaluation.go has AuthorizationPolicy,
//	                       audit.go its dry runs, and peerauthentication.go the TLS mode
//	unevaluated.go         raw objects that route calls or extend proxies
//	change.go, drain.go    the effect of a write on calls, and on open connections
//	sentence.go            all this in words
package traffic
