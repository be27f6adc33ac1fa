// Package state stores the objects of package intent, and answers queries about them.
//
// A [State] is the whole content of a store at one revision. It is immutable, so readers need no lock.
// The queries about each kind of object are in the file of that name. The objects of a cluster are
// generated from [State.ForCluster], which includes the changes of the rollouts that have reached it.
//
// A writer records its changes in a [Txn], and commits the resulting [Outcome] through a [Writer].
// Every node then passes the outcome to [State.Apply], which depends only on its arguments and
// evaluates no rules. Package rules decides which writes are allowed. See docs/design/write-path.md.
//
// Besides objects, a State contains virtual addresses, the status of clusters, leases, receipts of
// idempotent writes, and a history of recent changes. [State.AsOf] follows the history back to an earlier
// State, so any other input of the clusters' configuration must be in [SideEffects], or break the history.
//
// Log entries are encoded outcomes. Snapshots and backups consist of [Record] values.
package state
