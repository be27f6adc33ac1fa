// Package traffic computes who may call whom in one State: which identity can call which service, with which permissions,
// which clusters the calls go to, and how they are secured. [NewGraph] returns the result. The packages effect and why use
// a [Builder] to evaluate single calls.
//
// It defines no rules of its own. Routes come from the route tables of package plan, and permissions from package admit. Raw
// objects whose effect the package can't determine are listed in [response.Way.NotEvaluated].
//
// Equivalent clusters form a class, which is evaluated once, and is reported as a [response.ClusterGroup]. A way
// ([response.Way]) describes how the calls from some clusters are routed, secured and authorized. A call has several
// ways if these properties differ between its callers' clusters.
package traffic
