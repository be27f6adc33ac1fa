// Package bench benchmarks Meshwright against other servers, in the same run and with the same clients. The
// results are summarized in docs/reference/benchmarks.md. A test fails if a simulated cluster misses a
// change, but never because of timing.
//
// The tests have the build tag manual, because CI does not run them.
//
// Each server runs in its own process. Meshwright is the real binary: changes arrive over REST, are validated,
// and are synced to disk. Package peers contains the other xDS servers, package stores the other stores, and
// package xdsclients the clients. Package report writes the results. The benchmarks require Linux and use
// only loopback.
package bench
