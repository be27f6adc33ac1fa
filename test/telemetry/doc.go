// Package telemetry pins the versions of the programs that the monitoring tests run alongside a node. It is a
// separate module because those programs require older libraries.
package telemetry
