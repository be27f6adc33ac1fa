package access

import (
	"crypto/x509"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Identity is an authenticated caller.
//
// Names from different sources can't be equal. The name from a token starts with its
// issuer's URL and a #, and a name from a certificate can't look like that.
type Identity struct {
	Name      string // "" for [Unrestricted]
	Groups    []string
	ExpiresAt time.Time // when the credential expires; zero: never

	isAdmin     bool   // by the server's configuration
	edgeCluster string // provider/cluster: the credential itself gives the role edge for it

	issuedAt time.Time         // of a certificate
	agentCA  *x509.Certificate // that issued the certificate, if an agent CA did
}

// Unrestricted is the identity of every caller when the server asks for no
// credentials. It may do everything.
var Unrestricted = &Identity{isAdmin: true}

// HasRole reports whether the identity meets a requirement: by its credential, by
// the server's configuration, or by the role bindings in a State.
func (i *Identity) HasRole(st *state.State, q intent.RoleRequirement) bool {
	return i.hasOwnRole(q) || st.HasRole(i.Name, i.Groups, q)
}

// hasOwnRole reports whether the identity meets a requirement whatever the store
// says.
func (i *Identity) hasOwnRole(q intent.RoleRequirement) bool {
	return slices.Contains(q.Roles, intent.AnyRole) ||
		i.isAdmin && q.IsMetBy(&intent.RoleBindingSpec{Role: intent.Admin}) ||
		i.edgeCluster != "" && q.IsMetBy(&intent.RoleBindingSpec{Role: intent.Edge, Cluster: i.edgeCluster})
}

// Roles returns the roles of the identity, without their subjects: by its credential, by
// the server's configuration, and by the role bindings in a State.
func (i *Identity) Roles(st *state.State) []intent.RoleBindingSpec {
	var out []intent.RoleBindingSpec
	add := func(b intent.RoleBindingSpec) {
		b.Subjects = nil
		if !slices.ContainsFunc(out, func(known intent.RoleBindingSpec) bool { return reflect.DeepEqual(known, b) }) {
			out = append(out, b)
		}
	}
	if i.isAdmin {
		add(intent.RoleBindingSpec{Role: intent.Admin})
	}
	if i.edgeCluster != "" {
		add(intent.RoleBindingSpec{Role: intent.Edge, Cluster: i.edgeCluster})
	}
	for b := range st.RoleBindings(i.Name, i.Groups) {
		add(*b)
	}
	return out
}

// Authorization returns the claim that the store checks when it applies a command that
// takes some roles. It is nil when the identity has them whatever the store says.
func (i *Identity) Authorization(required ...intent.RoleRequirement) *state.Authorization {
	var left []intent.RoleRequirement
	isListed := map[string]bool{}
	for _, q := range required {
		if i.hasOwnRole(q) {
			continue
		}
		if key := fmt.Sprintf("%q %q %q", q.Roles, q.Project, q.Cluster); !isListed[key] {
			isListed[key] = true
			left = append(left, q)
		}
	}
	if left == nil {
		return nil
	}
	return &state.Authorization{Groups: i.Groups, Required: left}
}

// IsEdge reports whether a cluster is among the EdgeClusters, without listing them: an agent may have hundreds.
func (i *Identity) IsEdge(st *state.State, cluster intent.Path) bool {
	return i.edgeCluster != "" && i.edgeCluster == cluster.ClusterName() || st.IsEdge(i.Name, i.Groups, cluster)
}

// EdgeClusters returns the clusters, as provider/cluster, for which the identity has
// the role edge.
func (i *Identity) EdgeClusters(st *state.State) []string {
	var out []string
	if i.edgeCluster != "" {
		out = append(out, i.edgeCluster)
	}
	for b := range st.RoleBindings(i.Name, i.Groups) {
		if b.Role == intent.Edge && !slices.Contains(out, b.Cluster) {
			out = append(out, b.Cluster)
		}
	}
	return out
}
