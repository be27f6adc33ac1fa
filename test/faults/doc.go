// Package faults runs real nodes and breaks machines, disks and networks. It checks
// that no acknowledged write is lost, that no read is stale, and that no edge gets
// an older configuration. A [Store] is a group of nodes with the links between them.
// A [Load] writes to it and checks the answers. An [Edge] checks the responses over
// xDS.
package faults
