// Package state is the replicated state of a store: all objects of package intent at one
// revision, and the commands that change them.
//
// A [Set] is immutable, so readers need no lock. A [Command] is one entry of the
// replicated log, and [Set.Apply] returns the Set after it. Apply uses nothing but its
// arguments: the package has no clock, random numbers, environment, logs or I/O. So every
// node that applies the same commands in the same order has the same Set.
//
// A transaction runs its operations (transact.go), and then checks the rules that concern
// several objects (validate.go). The rules and queries of each kind are in the file of its
// name.
//
// Besides the objects, a Set has the virtual addresses of global hosts (vip.go), the
// acknowledgments of clusters (acknowledgment.go), leases (lease.go), the latest changes
// (history.go), and idempotency keys (idempotency.go). None of them decides who may call a
// service (access.go). [Set.AsOf] follows the history back to an earlier Set, so any other
// input of the clusters' configuration must be in [SideEffects], or break the history.
//
// The quotas of a project limit the intents and addresses that its tenants can store (usage.go).
//
// A rollout is a change that only some clusters get so far (rollout.go, staging.go). The objects of a
// cluster are therefore generated from [Set.ForCluster].
//
// A command that removes routes which other clusters may still use makes a retention for them
// (removedroutes.go, retention.go).
//
// Of two intents that conflict on a cluster, the newer is left out there (conflict.go).
//
// A quarantined cluster is in no choice of clusters, and has no roles (quarantine.go).
//
// Log entries are encoded commands, and snapshots and backups consist of [Record] values.
// All members of a store must know the format of both (format.go).
package state
