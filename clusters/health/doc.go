// Package health determines whether a cluster's configuration works. It compares the facts that the cluster's
// agent reports with the cluster record and the intents. The facts include the results of probes and the calls
// that proxies have failed: see docs/design/evidence.md.
//
// An [Evaluator] runs the checks and returns a [Report]. Everything else is derived from that report: the
// health conditions of the cluster, of an intent and of a rollout, the warnings about a write, and the
// explanation of a call. See docs/design/status.md.
//
// The package has no side effects, and no package that generates configuration imports it, because facts come
// from an agent and an agent must not be able to influence any cluster's configuration.
package health
