// Package monitoring tests a node together with Jaeger, Prometheus and a log collector.
package monitoring
