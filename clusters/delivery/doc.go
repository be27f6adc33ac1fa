// Package delivery decides whether a cluster has its configuration. The REST API, the fleet's event
// stream, the metrics and the rollout controller all ask one [Observer], so they agree.
//
// The evidence has three sources: xDS acknowledgments (xds.go), the report of the cluster's
// installer (installer.go), and the report of its agent (agent.go). The rules that turn it into a
// [response.State] are in insync.go for a whole cluster, in intent.go for the objects of one
// intent, in removal.go for the objects that an intent had earlier, and in rollout.go for the change
// of a rollout.
//
// A cluster that is behind has the configuration of an earlier revision. acknowledged.go finds that
// revision, and history.go builds its objects again, so the store keeps nothing else for it.
//
// That state is the sync condition. Each status also has a health condition, which package health evaluates.
package delivery
