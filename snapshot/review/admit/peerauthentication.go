package admit

import (
	"cmp"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A TLSMode says whether pods require, accept or refuse mutual TLS at a port.
type TLSMode security.PeerAuthentication_MutualTLS_Mode

// Accepts reports whether pods in mode m accept a connection with or without mutual TLS.
func (m TLSMode) Accepts(isMutual bool) bool {
	isPermissive := m == TLSMode(security.PeerAuthentication_MutualTLS_PERMISSIVE)
	return isPermissive || isMutual == (m == TLSMode(security.PeerAuthentication_MutualTLS_STRICT))
}

// A Connection is the verdict of a proxy on the way in which a caller connects.
type Connection struct {
	IsAccepted  bool
	DecidedBy   Object                 // the PeerAuthentication, if there is one
	Unevaluated []response.Unevaluated // a doubtful policy that would reverse the verdict
}

// Connect judges the caller's connection, which uses mutual TLS if the caller has an identity.
func (e *Evaluation) Connect(policies []Object) Connection {
	certain, doubtful := splitByDoubt(policies, resource.PeerAuthentication)
	c := e.connect(certain)
	for _, o := range doubtful {
		if e.connect(append(slices.Clip(certain), o)).IsAccepted != c.IsAccepted {
			c.Unevaluated = []response.Unevaluated{o.Unevaluated(o.Doubt)}
			break
		}
	}
	return c
}

// connect is like [Evaluation.Connect], as if each of policies applied.
func (e *Evaluation) connect(policies []Object) Connection {
	mode, decidedBy := TLSModeAt(policies, e.Cluster.RootNamespace(), e.Port)
	return Connection{IsAccepted: mode.Accepts(e.ID != Identity{}), DecidedBy: decidedBy}
}

// TLSModeAt returns the mutual TLS mode that the PeerAuthentications in policies set for port, and the deciding
// policy, if any. As in Istio, only the oldest policy at each level (mesh, namespace and workload) applies, and
// the narrowest of these that sets a mode wins.
func TLSModeAt(policies []Object, rootNamespace string, port int) (mode TLSMode, decidedBy Object) {
	var mesh, namespace, workload []Object
	for _, o := range policies {
		hasSelector := len(SelectorOf(o)) > 0
		isInRoot := o.Namespace == rootNamespace
		switch {
		case o.Type.ID != resource.PeerAuthentication:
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
		own := cmp.Or(spec.GetPortLevelMtls()[uint32(port)].GetMode(), spec.GetMtls().GetMode())
		if own != security.PeerAuthentication_MutualTLS_UNSET {
			return TLSMode(own), cmp.Or(decidedBy, oldest)
		}
		decidedBy = cmp.Or(decidedBy, oldest) // it shadows newer policies, and inherits the mode
	}
	return TLSMode(security.PeerAuthentication_MutualTLS_PERMISSIVE), decidedBy
}

// PortsWithOwnMode returns the ports that have a port-level mode in any of the PeerAuthentications among policies, in no
// particular order.
func PortsWithOwnMode(policies []Object) (out []int) {
	for _, o := range policies {
		spec, _ := o.Spec.(*security.PeerAuthentication)
		for port := range spec.GetPortLevelMtls() {
			out = append(out, int(port))
		}
	}
	return out
}
