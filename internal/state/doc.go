// Package state stores the objects of package intent, and answers queries about them.
//
// A [State] is the entire content of a store at one revision. It is immutable, so readers need no lock. The
// queries for each kind of object are in the file named after the kind. A cluster's objects are generated from
// [State.ForCluster], which includes the changes of the rollouts that have reached the cluster.
//
// A writer records its changes in a [Txn], and commits the resulting [Outcome] through a [Writer]. Every node
// then passes the outcome to [State.Apply], which depends only on its arguments and evaluates no rules. Package
// rules decides which writes are admitted. See docs/design/write-path.md.
//
// Besides objects, a State contains virtual addresses, cluster status, leases, receipts of idempotent writes,
// and a history of recent changes. [State.AsOf] uses the history to reconstruct an earlier State, so any other
// input to the clusters' configuration must either be recorded in [SideEffects] or break the history.
//
// Log entries are encoded outcomes. Snapshots and backups consist of [Record] values.
package state
