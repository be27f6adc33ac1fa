// Package emcotest has a stand-in for EMCO's orchestrator. It keeps the same keys in an
// etcd, and makes the same calls in the same order, as EMCO does.
package emcotest
