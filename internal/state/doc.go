// Package state stores and indexes the objects of package intent. Package topology derives the mesh from them.
//
// A [State] is the entire content of a store at one revision. It is immutable, so readers need no lock. Read it with
// [State.Get], [State.List], [State.Lookup] and [State.SelectClusters]. A cluster's objects are generated from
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
//
// # Kinds of State
//
// All of these have the same type. A query about objects accepts any of them, with the exceptions below.
//
//   - A committed State comes from the store or from [State.Apply]. Only this kind decides roles and starts a write.
//   - A cluster's State comes from [State.ForCluster], [State.WithHold] or [State.BeforeRollouts]. It has the same revision,
//     but earlier versions of the objects that rollouts hold back. Packages plan and affected ignore rollouts, so their
//     callers must choose the State.
//   - An earlier State comes from [State.AsOf]. Its objects are from the past, but its reports and leases are current.
//   - A proposed State comes from [Txn.Snapshot]. It may never be committed, so its revision must not be a cache's key.
//   - [Txn.View] is the only State that changes. It must not be kept, or used for a query that caches its result.
//
// A State from [State.WithReadSet] records its reads, and so does each State that is derived from it, except by
// [State.Untracked].
//
// # Invariants
//
// Objects and lists that a State returns are shared, and must not be modified. An object that a write doesn't change keeps
// its address. Each query reads through Get, List or Lookup, or records its read itself; otherwise two concurrent writes
// could break a rule together. A Txn is used by one goroutine, and keeps the indexes in step with each Put and Delete.
package state
