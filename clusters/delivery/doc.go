// Package delivery decides whether a cluster has its configuration. The REST API, the fleet's event
// stream, the metrics and the rollout controller all ask one [Observer], so they agree.
//
// The evidence has three sources: xDS acknowledgments (xds.go), the report of the cluster's
// installer (installer.go), and the report of its agent (agent.go). One method, in sync.go, judges
// it for a scope: a whole cluster (cluster.go), the objects of an intent (intent.go), the objects that an
// intent had earlier (removal.go), or the change of a rollout (rollout.go). The status of an intent is
// evaluated once for each class of equal clusters (states.go).
//
// A cluster that is behind has the configuration of an earlier revision. acknowledged.go finds that
// revision, and history.go builds its objects again, so the store keeps nothing else for it.
//
// That state is the sync condition. Each status also has a health condition, which package health evaluates.
package delivery
