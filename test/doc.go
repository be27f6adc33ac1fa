// Package test contains the whole-system tests. They run the meshwright binary with real istiods, without
// Kubernetes, and make calls with a proxyless gRPC client. For cases that package traffic cannot test with real
// calls, such as IPv6, they inspect the proxy configuration instead. The tests are a separate module, so that
// the product does not depend on test-only modules. Run them with "make test-all".
package test
