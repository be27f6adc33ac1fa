// Package analysis checks all of a cluster's objects together, using the analyzers from istioctl analyze. The
// analyzers find problems such as two VirtualServices for the same host, or a route to a host that does not
// exist.
//
// The package includes only analyzers that need no data from the running cluster, such as its pods. Three
// analyzers are reimplemented here, with Istio's codes and messages, because their Istio packages import most
// of istiod.
package analysis
