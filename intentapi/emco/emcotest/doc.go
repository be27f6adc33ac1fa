// Package emcotest provides a fake EMCO orchestrator. It stores the same keys in etcd as EMCO does, and makes
// the same calls in the same order.
package emcotest
