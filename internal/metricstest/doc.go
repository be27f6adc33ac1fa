// Package metricstest checks that the documentation, the alerts and the dashboards match the
// metrics of a program. The server and the relay have metrics of their own.
package metricstest
