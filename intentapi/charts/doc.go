// Package charts derives from a cluster's record the values for Istio's Helm charts, and the
// script that installs those charts and the agent at a site.
package charts
