// Package raftstore keeps the same [state.State] on every node, by raft.
//
// A [Store] proposes each [state.Command] to the replicated log, applies the committed
// entries, and publishes the resulting State as one immutable value. Readers take the current
// State and wait on a channel for the next one. [Store.Since] returns the recent changes. A
// restart loads the newest snapshot and applies the log from there.
//
// Package transport connects the nodes, logstore keeps the log, and archive keeps
// snapshots and backups. DESIGN.md explains the design: raft's settings, the files on
// the disk, and the meaning of each error.
package raftstore
