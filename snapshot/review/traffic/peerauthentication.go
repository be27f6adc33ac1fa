package traffic

import (
	"cmp"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// tlsMode says whether pods require, accept or refuse mutual TLS at a port.
type tlsMode = security.PeerAuthentication_MutualTLS_Mode

const (
	modeStrict     = security.PeerAuthentication_MutualTLS_STRICT
	modePermissive = security.PeerAuthentication_MutualTLS_PERMISSIVE
)

// tlsModeAt returns the mutual TLS mode that the PeerAuthentications in policies set for port, and the deciding
// policy, if any. As in Istio, only the oldest policy at each level (mesh, namespace and workload) applies, and
// the narrowest of these that sets a mode wins.
func tlsModeAt(policies []object, rootNamespace string, port int) (mode tlsMode, decidedBy object) {
	var mesh, namespace, workload []object
	for _, o := range policies {
		hasSelector := len(selectorOf(o)) > 0
		isInRoot := o.Namespace == rootNamespace
		switch {
		case hasSelector && isInRoot: // Istio ignores it
		case hasSelector:
			workload = append(workload, o)
		case isInRoot:
			mesh = append(mesh, o)
		default:
			namespace = append(namespace, o)
		}
	}
	for _, level := range [][]object{workload, namespace, mesh} {
		if len(level) == 0 {
			continue
		}
		oldest := slices.MinFunc(level, func(a, b object) int {
			return cmp.Or(a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(a.Name, b.Name))
		})
		spec := oldest.Spec.(*security.PeerAuthentication)
		mode = cmp.Or(spec.GetPortLevelMtls()[uint32(port)].GetMode(), spec.GetMtls().GetMode())
		if mode != security.PeerAuthentication_MutualTLS_UNSET {
			return mode, cmp.Or(decidedBy, oldest)
		}
		decidedBy = cmp.Or(decidedBy, oldest) // it shadows newer policies, and inherits the mode
	}
	return modePermissive, decidedBy
}

// acceptsConnection reports whether pods in a mode accept a connection with or without mutual TLS.
func acceptsConnection(mode tlsMode, isMutual bool) bool {
	return mode == modePermissive || isMutual == (mode == modeStrict)
}

// portsWithOwnMode returns the ports that have a port-level mode in any of the PeerAuthentications, in no
// particular order.
func portsWithOwnMode(policies []object) (out []int) {
	for _, o := range policies {
		for port := range o.Spec.(*security.PeerAuthentication).GetPortLevelMtls() {
			out = append(out, int(port))
		}
	}
	return out
}

// clientTLSMode returns the TLS mode of a planned call. r holds the caller's routes. Istio's
// auto mTLS sends plain text to pods that refuse mutual TLS, and to all pods of a namespace that disables it.
// See https://istio.io/latest/docs/ops/configuration/traffic-management/tls-configuration/#auto-mtls.
func (s *graphBuilder) clientTLSMode(
	r *plan.CallerRoutes,
	planned v1.TLSMode,
	service *intent.Object,
	from, to intent.Path,
	port v1.ServicePort,
) v1.TLSMode {
	isLocalCall := from == to && service != nil
	usesAutoMTLS := isLocalCall && r != nil && r.UsesAutoMTLS()
	if !usesAutoMTLS || !s.hasRawObjects() {
		return planned
	}

	root := clusterSpec(s.state, to).RootNamespace()
	policies := ofType(s.policiesOf(s.podsOf(service, to)), resource.PeerAuthentication)
	ofPods, _ := tlsModeAt(policies, root, port.PodPort())
	withoutSelector := slices.DeleteFunc(slices.Clone(policies), func(o object) bool { return len(selectorOf(o)) > 0 })
	ofNamespace, _ := tlsModeAt(withoutSelector, root, port.PodPort())
	if !acceptsConnection(ofPods, true) || !acceptsConnection(ofNamespace, true) {
		return v1.TLSDisable
	}
	return planned
}
