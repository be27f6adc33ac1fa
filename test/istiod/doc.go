// Package istiod runs a real, unmodified istiod without Kubernetes.
//
// Its configuration sources are an xDS server and k8s://. istiod panics without a
// Kubernetes client, so each one has a small Kubernetes API server of its own, unless the
// test names another one. Everything listens on loopback, on ports that the kernel chooses
// and that istiod logs, so that any number of istiods can run at the same time.
//
// The source must be up when istiod starts, or istiod exits at once.
//
// # How a source recognizes a cluster
//
// A stock istiod does not say which cluster it belongs to. A source only
// sees the name that istiod dialed. istiod resolves that name as Go does
// (DNS and /etc/hosts), so an invented name such as edge1.localtest can't be
// used without changing the machine. But all of 127.0.0.0/8 is loopback on
// Linux, so a source that listens on 0.0.0.0 or on each address is dialed as
// 127.0.0.2:PORT by one istiod, 127.0.0.3:PORT by the next, and sees that as
// :authority. At makes such an address. With TLS, TLS.SNI does the same with
// a name: it is both the SNI and the :authority, wherever the address points.
package istiod
