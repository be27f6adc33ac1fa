// Package metricstest reads a program's metrics, and checks that the documentation, alerts and dashboards match
// them. The hub and the agent have separate sets of metrics.
package metricstest
