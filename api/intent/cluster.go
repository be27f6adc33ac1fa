package intent

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// ClusterProvidersPath is the path below which all cluster records are stored.
const ClusterProvidersPath Path = "/v2/cluster-providers"

// ClusterPath returns the path of a cluster.
func ClusterPath(provider, cluster string) Path {
	return ClusterProvidersPath + Path("/"+provider+"/clusters/"+cluster)
}

// ClusterName returns the name of the cluster at p in the form provider/cluster, or "" if p is not a cluster
// path.
func (p Path) ClusterName() string {
	if p.Kind() != KindCluster {
		return ""
	}
	return p.Segment(2) + "/" + p.Segment(4)
}

// DefaultProvider is the provider of a cluster whose name is written without one.
const DefaultProvider = "edge"

// ShortClusterName is like [Path.ClusterName], but omits the default provider. Use it in text for people. Stored
// objects, credentials and the fields of API responses always contain the full name.
func (p Path) ShortClusterName() string { return FormatClusters(p.ClusterName()) }

// FormatClusters formats cluster names for people: it omits the default provider, and separates the names with
// commas, as in "shop-1, acme/depot". The name of a cluster group is left unchanged.
func FormatClusters(names ...string) string {
	short := make([]string, len(names))
	for i, name := range names {
		short[i] = strings.TrimPrefix(name, DefaultProvider+"/")
	}
	return strings.Join(short, ", ")
}

// FullClusterName adds the default provider to a cluster name that has none, and returns any other name unchanged.
func FullClusterName(name string) string {
	if name == "" || strings.Contains(name, "/") {
		return name
	}
	return DefaultProvider + "/" + name
}

// ParseClusterName returns the path of the cluster named s, or "" if s does not have the form provider/cluster.
func ParseClusterName(s string) Path {
	provider, cluster, ok := strings.Cut(s, "/")
	if !ok || field.CheckName(provider) != "" || field.CheckName(cluster) != "" {
		return ""
	}
	return ClusterPath(provider, cluster)
}

// ClusterPaths converts names of the form provider/cluster to paths in path order.
func ClusterPaths(names []string) []Path {
	paths := make([]Path, len(names))
	for i, name := range names {
		paths[i] = ParseClusterName(name)
	}
	slices.Sort(paths)
	return paths
}

// ClusterNames returns the [Path.ClusterName] of each cluster, in the same order.
func ClusterNames(clusters []Path) (names []string) {
	for _, cluster := range clusters {
		names = append(names, cluster.ClusterName())
	}
	return names
}

// IstioDefaults returns the values of a cluster record that describe an Istio installation with Istio's own defaults.
func IstioDefaults() *v1.ClusterSpec {
	return &v1.ClusterSpec{Network: new(""), TrustDomain: IstioTrustDomain, ReportFailedCalls: new(false)}
}
