// Package lint finds intents that are valid but probably mistaken, and the problems that a write causes on
// individual clusters. It also runs Istio's analyzers. It only produces warnings; rejecting writes is the job
// of package admission.
package lint
