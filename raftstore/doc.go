// Package raftstore replicates a [state.State] across all nodes using Raft.
//
// A [Store] proposes each [state.Command] to the replicated log, applies the committed entries, and publishes
// the resulting State as a single immutable value. Readers load the current State and wait on a channel for the
// next one. [Store.Since] returns the recent changes. On restart, a node loads the newest snapshot and replays
// the log from there.
//
// Package transport connects the nodes, logstore stores the log, and archive stores snapshots and backups.
// DESIGN.md explains the Raft settings, the files on disk, and the meaning of each error.
package raftstore
