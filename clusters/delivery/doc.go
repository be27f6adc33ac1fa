// Package delivery determines whether a cluster has received its configuration. The REST API, the fleet's event
// stream, the metrics and the rollout controller all query the same [Observer], so their results agree.
//
// A status is computed in three steps:
//
//  1. An observation collects the reports of all nodes (observer.go).
//  2. A cluster's evidence is its part of the observation: xDS acknowledgments (xds.go), the installer's report
//     (installer.go), and the agent's report (agent.go).
//  3. A single method, in sync.go, checks the evidence against a requirement. The requirement covers a whole cluster
//     (cluster.go), an intent's current objects (intentquery.go), an intent's former objects (removal.go), or a
//     rollout's change (rollout.go).
//
// An intent's status is evaluated once per class of equivalent clusters (states.go).
//
// A cluster that is behind still runs the configuration of an earlier revision. acknowledged.go finds that
// revision, and history.go regenerates its objects, so the store does not need to keep them.
//
// The result is the sync condition. Each status also includes a health condition, which package health
// evaluates.
package delivery
