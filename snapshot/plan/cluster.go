package plan

import (
	"math"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Cluster is the cluster that a plan is for.
type Cluster struct {
	*v1.ClusterSpec
	Record *intent.Object
}

func newCluster(record *intent.Object) Cluster {
	return Cluster{record.ClusterSpec(), record}
}

// ServiceDomain returns the host name suffix for services in namespace, such as ".shop.svc.cluster.local".
func (c *Cluster) ServiceDomain(namespace string) string {
	return "." + namespace + ".svc." + c.ClusterDomain
}

// ReleaseOf returns the minor Istio release (the x in 1.x) that a cluster runs. If the cluster record specifies
// no release, the newest is assumed, so that users may write any field. To decide which fields to generate, use
// [v1.IstioInstall.Supports] instead.
func ReleaseOf(cluster *intent.Object) int {
	if minor, isStated := cluster.ClusterSpec().Istio.MinorRelease(); isStated {
		return minor
	}
	return math.MaxInt
}

// localityName returns a cluster's locality in Istio's format, region/zone.
func localityName(record *v1.ClusterSpec) string {
	switch {
	case record.Region == "":
		return ""
	case record.Zone == "":
		return record.Region
	}
	return record.Region + "/" + record.Zone
}

// HasEastWestGateway reports whether a cluster has an east-west gateway.
func HasEastWestGateway(cluster *intent.Object) bool {
	return cluster.ClusterSpec().Gateway(v1.EastWest) != nil
}

// DefaultTLSPort is the port on which east-west gateways listen by default.
const DefaultTLSPort = 15443

// TLSPort returns the port on which an east-west gateway accepts calls.
func TLSPort(g *v1.Gateway) int {
	if g.Ports == nil || g.Ports.TLS == 0 {
		return DefaultTLSPort
	}
	return g.Ports.TLS
}
