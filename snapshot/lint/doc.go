// Package lint finds legal but unwise intents, and the problems that a write causes on some clusters. It also runs
// Istio's analyzers. Its results are warnings: package admission rejects writes.
package lint
