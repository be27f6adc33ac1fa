// Package charts derives the values for Istio's Helm charts from a cluster record, and generates the join
// script that installs those charts and the agent in a cluster.
package charts
