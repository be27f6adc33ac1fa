// Package traffic says who may call whom: which app can call which service, with which permissions,
// to which clusters its calls go, and how they are secured.
//
// It reads no rules of its own. Routes come from package plan, and permissions from
// the policies of package generate, evaluated as Istio does.
package traffic
