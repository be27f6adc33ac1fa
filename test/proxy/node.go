package proxy

import (
	"cmp"
	"maps"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"
)

// Node describes a proxy. The zero Node is a sidecar in the namespace default.
type Node struct {
	// Type is "sidecar" (the default) or "router" (a gateway).
	Type string
	// Name, Namespace and IP identify the pod. The defaults are client-1, default and 127.0.0.1.
	Name, Namespace, IP string
	// Labels are the labels of the pod, which Gateways, Sidecars and workload selectors
	// match.
	Labels map[string]string
	// ServiceAccount is the pod's service account. The default is default.
	ServiceAccount string
	// IstioVersion is the version of the proxy, on which some features depend. The
	// default is 1.31.0.
	IstioVersion string
	// ClusterID is the cluster of the pod. The default is Kubernetes, as for istiod.
	ClusterID string
	// Network is the network of the pod, if it has one.
	Network string
	// Locality is region[/zone[/subzone]].
	Locality string
	// Metadata is added to the metadata from the fields above, and takes precedence.
	Metadata map[string]any
}

// ID returns the node id, from which istiod reads the type, address, name and
// namespace.
func (n Node) ID() string {
	n = n.withDefaults()
	return n.Type + "~" + n.IP + "~" + n.Name + "." + n.Namespace +
		"~" + n.Namespace + ".svc.cluster.local"
}

// Proto returns the node as a message. It panics if Metadata can't be written as JSON.
func (n Node) Proto() *corev3.Node {
	n = n.withDefaults()
	labels := map[string]any{}
	for k, v := range n.Labels {
		labels[k] = v
	}
	meta := map[string]any{
		"NAME":            n.Name,
		"NAMESPACE":       n.Namespace,
		"LABELS":          labels,
		"ISTIO_VERSION":   n.IstioVersion,
		"CLUSTER_ID":      n.ClusterID,
		"INSTANCE_IPS":    n.IP,
		"SERVICE_ACCOUNT": n.ServiceAccount,
	}
	if n.Network != "" {
		meta["NETWORK"] = n.Network
	}
	maps.Copy(meta, n.Metadata)
	fields, err := structpb.NewStruct(meta)
	if err != nil {
		panic("proxy.Node: Metadata: " + err.Error())
	}
	region, rest, _ := strings.Cut(n.Locality, "/")
	zone, subzone, _ := strings.Cut(rest, "/")
	return &corev3.Node{
		Id:       n.ID(),
		Cluster:  n.Name + "." + n.Namespace,
		Metadata: fields,
		Locality: &corev3.Locality{Region: region, Zone: zone, SubZone: subzone},
	}
}

func (n Node) withDefaults() Node {
	n.Type = cmp.Or(n.Type, "sidecar")
	n.Name = cmp.Or(n.Name, "client-1")
	n.Namespace = cmp.Or(n.Namespace, "default")
	n.IP = cmp.Or(n.IP, "127.0.0.1")
	n.ServiceAccount = cmp.Or(n.ServiceAccount, "default")
	n.IstioVersion = cmp.Or(n.IstioVersion, "1.31.0")
	n.ClusterID = cmp.Or(n.ClusterID, "Kubernetes")
	return n
}
