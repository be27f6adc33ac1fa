package generate

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// The roles of objects, see [naming.Role].
const (
	roleMain            naming.Role = naming.Main // the one object of its kind
	roleService         naming.Role = "service"   // for the Kubernetes name of the service, where it runs
	roleKubernetesAlias naming.Role = "alias"     // for the Kubernetes name, where it does not run
	roleGateway         naming.Role = "gateway"   // for the east-west gateway
	rolePods            naming.Role = "pods"      // for the local member of an aggregate
	roleFailover        naming.Role = "failover"  // for ingress gateways that reach other clusters
	roleAllow           naming.Role = "allow"
	roleDeny            naming.Role = "deny"
	roleOpen            naming.Role = "open"  // for the open ports of the pods
	roleAudit           naming.Role = "audit" // for dry runs of policies
	rolePaths           naming.Role = "paths" // for the filter that rules on paths depend on
	roleIPv4            naming.Role = "ipv4"
	roleIPv6            naming.Role = "ipv6"
	roleEgress          naming.Role = naming.Egress
	roleSelected        naming.Role = "selected" // for the pods that a label selects
	roleWaypoint        naming.Role = naming.Waypoint

	roleExternal naming.Role = naming.External // for clients outside the mesh
	roleMirror   naming.Role = "mirror"        // for copies of their calls
)

// externalRole returns the role of objects for one ingress gateway.
func externalRole(g *intent.Gateway) naming.Role { return roleExternal + naming.Role("-"+g.Name) }

// instanceRole returns the role of the objects for the name of the instance on a cluster.
func instanceRole(cluster intent.Path) naming.Role { return naming.Role("on/" + cluster.ClusterName()) }

// redirectRole returns the role of the objects with which one ingress gateway redirects to HTTPS.
func redirectRole(g *intent.Gateway) naming.Role { return naming.Role("redirect-" + g.Name) }

// RetainedPrefix begins the names of copies that keep removed objects, see
// [RetainedName].
const RetainedPrefix = naming.Prefix + "retained-"

// RetainedName returns the name for a copy of an earlier version of an object. It depends
// on the content, so that copies of several versions can exist at the same time.
func RetainedName(o *resource.Resource) string {
	if strings.HasPrefix(o.Name, RetainedPrefix) {
		return o.Name
	}
	return RetainedPrefix + naming.Hash(o.FullName()+"\x00"+o.Version)
}
