// Package faults runs real nodes and injects machine, disk and network failures. It checks that no acknowledged
// write is lost, that no read is stale, and that no cluster's configuration goes back to an older version. A
// [Store] is a group of nodes and the links between them. A [Load] writes to the store and checks the
// responses. An [XDSClient] checks the xDS responses.
package faults
