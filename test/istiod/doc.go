// Package istiod runs a real, unmodified istiod without Kubernetes.
//
// istiod's configuration sources are an xDS server and k8s://. istiod panics without a Kubernetes client, so
// each istiod gets its own stub API server unless the test specifies another API server. Everything listens on
// loopback, on ports that the kernel chooses and istiod logs, so any number of istiods can run in parallel.
//
// The xDS source must be up when istiod starts, or istiod exits immediately.
//
// # How a source identifies a cluster
//
// A stock istiod does not report which cluster it belongs to. The source sees only the name that istiod dialed.
// istiod resolves that name with Go's resolver (DNS and /etc/hosts), so a made-up name such as shop-1.localtest
// would require changing the machine's configuration. However, all of 127.0.0.0/8 is loopback on Linux. If the
// source listens on 0.0.0.0 or on each address, one istiod can dial 127.0.0.2:PORT and the next 127.0.0.3:PORT,
// and the source sees that address as :authority. [At] returns such an address. With TLS, TLS.SNI does the same
// with a name: the name is both the SNI and the :authority, regardless of the address.
package istiod
