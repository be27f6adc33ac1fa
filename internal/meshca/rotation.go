package meshca

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// PodCertificateLifetime is how long a pod's certificate is valid with Istio's default settings.
const PodCertificateLifetime = 24 * time.Hour

// Roots returns the roots that clusters must trust, as PEM. The older root always comes first, because some
// releases of istiod accept a new bundle only if one bundle's text contains the other.
func Roots(spec *intent.MeshCASpec) string {
	roots := spec.PreviousRoot + EncodeCertificates(Root(spec.Current.Chain))
	if next := Root(spec.Next.Chain); next != nil {
		roots += EncodeCertificates(next)
	}
	return roots
}

// Version returns a hash of everything in the store that a cluster's CA depends on. It returns "" if the hub
// does not issue the cluster's CA.
func Version(st *state.State, cluster intent.Path) string {
	spec := st.MeshCA()
	record := st.ForCluster(cluster).Get(cluster)
	if spec == nil || record == nil || record.ClusterSpec().MeshCA != v1.CAFromHub {
		return ""
	}
	c := ConstraintsOf(record.ClusterSpec())
	inputs := fmt.Appendln(nil, spec.PreviousRoot, spec.Current.Chain, spec.Next.Chain, c.TrustDomain, c.Revisions)
	if c.HasZtunnel {
		inputs = append(inputs, ztunnelUnit...)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(inputs))
}

// ConstraintsOf returns the constraints derived from a cluster record. The agent provides the namespace.
func ConstraintsOf(record *v1.ClusterSpec) Constraints {
	c := Constraints{TrustDomain: record.TrustDomain, HasZtunnel: record.DataPlane.HasZtunnel()}
	if record.Istio != nil && record.Istio.Revision != "" {
		c.Revisions = []string{record.Istio.Revision}
	}
	return c
}

// Rotate returns spec with a new issuing CA. If ca chains to the current root, it takes over immediately and
// cancels any rotation that has not been activated yet. If ca chains to a different root, it starts a root
// rotation. Rotate returns an [intent.Error] if another rotation is in progress.
func Rotate(spec intent.MeshCASpec, ca intent.IssuingCA) (*intent.MeshCASpec, error) {
	switch root := Root(ca.Chain); {
	case root.Equal(Root(spec.Current.Chain)):
		spec.Current = ca
		spec.Next = intent.IssuingCA{}
	case spec.PreviousRoot != "", spec.Next.Chain != "" && !root.Equal(Root(spec.Next.Chain)):
		return nil, intent.Errorf(intent.Conflict,
			"another root rotation is in progress: `meshwright admin ca status` shows how to finish it")
	default:
		spec.Next = ca
	}
	return &spec, nil
}

// Advance returns the spec after the next step of a root rotation: the new root starts to sign, or the old root is removed.
func Advance(spec *intent.MeshCASpec) *intent.MeshCASpec {
	if spec.Next.Chain == "" {
		return &intent.MeshCASpec{Current: spec.Current}
	}
	return &intent.MeshCASpec{Current: spec.Next, PreviousRoot: EncodeCertificates(Root(spec.Current.Chain))}
}

// Blockers returns the active clusters whose calls could fail after [Advance], grouped by reason. A cluster's
// pods are assumed to have certificates from its current CA if that CA was issued before settledBefore.
func Blockers(st *state.State, settledBefore time.Time) map[string][]intent.Path {
	spec := st.MeshCA()
	r := rotation{state: st, isActivated: spec.PreviousRoot != "", settledBefore: settledBefore}
	switch {
	case r.isActivated:
		r.oldRoot, r.newRoot = Fingerprint(Root(spec.PreviousRoot)), Fingerprint(Root(spec.Current.Chain))
	case spec.Next.Chain != "":
		r.oldRoot, r.newRoot = Fingerprint(Root(spec.Current.Chain)), Fingerprint(Root(spec.Next.Chain))
	default:
		return nil
	}

	blockers := map[string][]intent.Path{}
	for record := range st.List(intent.KindCluster, "") {
		if record.IsShutOut() || record.ClusterSpec().Planned {
			continue
		}
		if reason := r.obstacle(record); reason != "" {
			blockers[reason] = append(blockers[reason], record.Path)
		}
	}
	return blockers
}

// A rotation is a root rotation in progress.
type rotation struct {
	state            *state.State
	oldRoot, newRoot string // fingerprints
	isActivated      bool   // the new root is in use for signing
	settledBefore    time.Time
}

// obstacle returns the reason why a cluster is not ready for the next step, or "" if it is ready.
func (r rotation) obstacle(record *intent.Object) string {
	facts := r.state.Facts(record.Path).Facts
	hasRoots := facts != nil && facts.Kubernetes != nil && len(facts.Kubernetes.Roots) > 0
	if !hasRoots || len(facts.Meshes) == 0 {
		return "no agent has reported the cluster's roots"
	}
	if record.ClusterSpec().MeshCA != v1.CAFromHub {
		return r.obstacleWithOwnCA(facts)
	}

	switch ca := facts.MeshCA; {
	case ca != nil && ca.HasWrongClock:
		return "the latest CA is not valid by the cluster's clock"
	case ca == nil || ca.Version != Version(r.state, record.Path):
		return "the agent has not installed the latest CA"
	case !facts.UsesMeshCA() || !slices.Contains(facts.Kubernetes.Roots, r.newRoot):
		return "istiod has not loaded the latest CA"
	case ca.IssuedAt.Before(r.settledBefore):
		return ""
	case r.isActivated:
		return "pods may still have certificates from the old root for up to 24 hours"
	case slices.ContainsFunc(facts.Meshes, func(m intent.MeshFacts) bool { return !m.PushesRoots }):
		return "PROXY_CONFIG_XDS_AGENT is off, so pods may lack the new root for up to 24 hours"
	}
	return ""
}

func (r rotation) obstacleWithOwnCA(facts *intent.ClusterFacts) string {
	trusts := func(root string) bool {
		return slices.Contains(facts.Kubernetes.Roots, root) || slices.Contains(facts.Meshes[0].OtherRoots, root)
	}
	switch {
	case trusts(r.oldRoot) && !trusts(r.newRoot):
		return "the cluster has its own CA, and does not trust the new root"
	case r.isActivated && slices.Contains(facts.Kubernetes.Roots, r.oldRoot):
		return "the cluster has its own CA, which may still chain to the old root"
	}
	return ""
}
