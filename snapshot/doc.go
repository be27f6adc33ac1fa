// Package snapshot keeps current which Istio and Kubernetes objects each cluster gets. A
// [Snapshot] is all of them at one revision, as in Envoy's xDS. It has nothing to do
// with the snapshots of Raft, which package raftstore/archive writes.
//
// This is how a revision of the store becomes a cluster's snapshot:
//
//  1. [Cache.Run] hears that the store has a new [state.State].
//  2. It waits a moment for more changes, see [Config].
//  3. It asks package affected which intents and clusters the changes concern.
//  4. Packages plan and generate make the objects of those intents, once for each class of those clusters.
//  5. Package resource encodes and hashes each object once.
//  6. The objects that differ go into a new [ResourceSet] for each changed type.
//     Clusters with equal sets share one, and its encoded messages.
//  7. The sets of all types are a view, which the new [Snapshot] of each cluster with these objects points to.
//  8. The cache wakes each [Watch] of the cluster with the types that changed.
//
// A cluster that nobody watches has a [Summary] only: versions and sizes.
//
// [Preview] returns the effect that a change would have on each cluster, before anybody stores it.
package snapshot
