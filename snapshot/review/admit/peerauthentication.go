package admit

import (
	"cmp"
	"slices"

	security "istio.io/api/security/v1beta1"
)

// tlsMode says whether pods require, accept or refuse mutual TLS at a port.
type tlsMode = security.PeerAuthentication_MutualTLS_Mode

const (
	ModeStrict     = security.PeerAuthentication_MutualTLS_STRICT
	modePermissive = security.PeerAuthentication_MutualTLS_PERMISSIVE
)

// TLSModeAt returns the mutual TLS mode that the PeerAuthentications in policies set for port, and the deciding
// policy, if any. As in Istio, only the oldest policy at each level (mesh, namespace and workload) applies, and
// the narrowest of these that sets a mode wins.
func TLSModeAt(policies []Object, rootNamespace string, port int) (mode tlsMode, decidedBy Object) {
	var mesh, namespace, workload []Object
	for _, o := range policies {
		hasSelector := len(SelectorOf(o)) > 0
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
	for _, level := range [][]Object{workload, namespace, mesh} {
		if len(level) == 0 {
			continue
		}
		oldest := slices.MinFunc(level, func(a, b Object) int {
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

// AcceptsConnection reports whether pods in a mode accept a connection with or without mutual TLS.
func AcceptsConnection(mode tlsMode, isMutual bool) bool {
	return mode == modePermissive || isMutual == (mode == ModeStrict)
}

// PortsWithOwnMode returns the ports that have a port-level mode in any of the PeerAuthentications, in no
// particular order.
func PortsWithOwnMode(policies []Object) (out []int) {
	for _, o := range policies {
		for port := range o.Spec.(*security.PeerAuthentication).GetPortLevelMtls() {
			out = append(out, int(port))
		}
	}
	return out
}
