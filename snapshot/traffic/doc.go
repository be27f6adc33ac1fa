// Package traffic says who may call whom: which identity can call which service, with which
// permissions, to which clusters its calls go, and how they are secured.
//
// It has no rules of its own. Routes come from the route tables of package plan. Permissions come from
// all policies that a cluster gets, generated and raw, evaluated as Istio does. A raw object is that of
// an Istio resource or an external generator. One whose effect the package can't judge is named in
// [response.Way.NotEvaluated].
//
// Like clusters are surveyed once, and an answer has them as a [response.ClusterGroup].
//
//	class.go               says which clusters are alike; fleet.go chooses one of each kind
//	graphbuilder.go        collects calls; servicecalls.go has those of one service
//	rawobject.go           finds raw objects, and the pods that they select
//	access.go              the verdict of a service's pods; evaluation.go has AuthorizationPolicy,
//	                       audit.go its dry runs, and peerauthentication.go the TLS mode
//	enforcement.go         callers without a route whose identity is admitted
//	unevaluated.go         raw objects that route calls or extend proxies
//	comparison.go          finds the units and clusters that a write concerns; change.go has its
//	                       effect on calls, drain.go on open connections, and note.go and accessnote.go the rest
//	loss.go                the protection that a write takes from pods; policydiff.go finds the pods,
//	                       and protection.go compares their policies
//	explanation.go         explains one call, and callers.go all calls of a service; subject.go reads the question,
//	                       query.go has the confirmed configurations, and suggestion.go the fix
//	trace.go               follows a call: hops.go to the service's cluster, decision.go through its
//	                       policies, and external.go out of the mesh; request.go matches requests
//	sentence.go            all this in words; clustergroup.go names the clusters
package traffic
