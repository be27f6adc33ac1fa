// Package monitoring tests a node together with its monitoring: Jaeger, Prometheus, and
// a collector of logs.
package monitoring
