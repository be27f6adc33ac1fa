// Package metricstest reads the metrics of a program, and checks that the documentation, the alerts
// and the dashboards match them. The server and the agent have metrics of their own.
package metricstest
