// Package check validates objects before the intents that generate them are stored. It applies Istio's own
// validation, checks that the cluster's Istio release supports the objects, and enforces size limits.
package check
