// Package health decides whether the configuration of a cluster works. It compares the facts that the
// cluster's agent reports with the cluster's record and the intents.
//
// An [Evaluator] runs the checks and returns a [Report]. Everything else selects from that report: the
// conditions of the cluster, of an intent and of a rollout, the warnings about a write, and the
// explanation of a call. See docs/design/status.md.
//
// The package is pure, and nothing that generates configuration imports it: facts come from an agent,
// which must not influence any cluster.
package health
