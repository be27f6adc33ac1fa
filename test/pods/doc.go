// Package pods runs the image and the Helm charts as real pods, with the commands of the
// documentation. `make test-pods` runs its tests.
//
// The test process is the machine of a one-node Kubernetes: [Main] starts it again as the
// first process of new network, mount, PID and cgroup namespaces, and [StartNode] starts
// containerd, the control plane, a kubelet, kube-proxy and CoreDNS there. The network has no
// route to the outside, nothing of the host changes, and everything ends with the process.
//
// The node lacks a load balancer, its sidecars and gateways only pass their probes, and its
// network plugin does not enforce NetworkPolicies. It
// has run under cgroup v1 only: the code for cgroup v2 is untried.
package pods
