// Package test has the whole-system tests. They run the meshwright binary with real
// istiods, without Kubernetes, and make calls with a proxyless gRPC client. For the
// cases that package traffic can't call, such as IPv6, they read the configuration of proxies.
// They are a module of their own, so that the product does not depend on modules that only
// the tests need. Run them with "make test-all".
package test
