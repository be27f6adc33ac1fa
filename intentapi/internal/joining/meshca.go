package joining

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

var errNoMeshCA = intent.Errorf(intent.NotFound, "the hub has no issuing CA: create one with `meshwright admin ca init`")

// getMeshCA describes the mesh CA, and the progress of a root rotation.
func getMeshCA(r *request) (*rest.Response, error) {
	if r.State.MeshCA() == nil {
		return nil, errNoMeshCA
	}
	return &rest.Response{Status: http.StatusOK, Body: describeMeshCA(r.State, r.Now())}, nil
}

// createMeshCA stores the first issuing CA.
func createMeshCA(r *request) (*rest.Response, error) {
	ca, err := r.readIssuingCA()
	if err != nil {
		return nil, err
	}
	return r.updateMeshCA(func(spec *intent.MeshCASpec) (*intent.MeshCASpec, error) {
		if spec != nil {
			return nil, intent.Errorf(intent.Conflict, "the hub already has an issuing CA: use `meshwright admin ca rotate` to replace it")
		}
		return &intent.MeshCASpec{Current: ca}, nil
	})
}

// rotateMeshCA replaces the issuing CA, or starts a root rotation.
func rotateMeshCA(r *request) (*rest.Response, error) {
	ca, err := r.readIssuingCA()
	if err != nil {
		return nil, err
	}
	return r.updateMeshCA(func(spec *intent.MeshCASpec) (*intent.MeshCASpec, error) {
		if spec == nil {
			return nil, errNoMeshCA
		}
		return meshca.Rotate(*spec, ca)
	})
}

// activateRoot starts issuing mesh CAs under the new root.
func activateRoot(r *request) (*rest.Response, error) {
	return r.advanceRotation("no new root is waiting to be activated", func(spec *intent.MeshCASpec) bool { return spec.Next.Chain != "" })
}

// finishRotation removes the old root.
func finishRotation(r *request) (*rest.Response, error) {
	return r.advanceRotation("no old root is waiting to be removed", func(spec *intent.MeshCASpec) bool { return spec.PreviousRoot != "" })
}

// advanceRotation performs the next step of a root rotation, unless a cluster blocks it. If isNext returns
// false, it fails with the message otherwise.
func (r *request) advanceRotation(otherwise string, isNext func(*intent.MeshCASpec) bool) (*rest.Response, error) {
	var body struct {
		LeaveBehind   []string `json:"leaveBehind"`
		PodsRestarted bool     `json:"podsRestarted"`
	}
	if err := r.ReadForm("RotationStep", &body); err != nil {
		return nil, err
	}
	isLeftBehind := map[intent.Path]bool{}
	for _, name := range body.LeaveBehind {
		cluster := intent.ParseClusterName(intent.FullClusterName(name))
		if cluster == "" || r.State.Get(cluster) == nil {
			return nil, intent.Errorf(intent.Invalid, "cannot leave %q behind: cluster not found", field.Clip(name))
		}
		isLeftBehind[cluster] = true
	}
	settledBefore := r.Now().Add(-meshca.PodCertificateLifetime)
	if body.PodsRestarted {
		settledBefore = r.Now().Add(access.MaxAgentClockSkew)
	}

	return r.updateMeshCA(func(spec *intent.MeshCASpec) (*intent.MeshCASpec, error) {
		if spec == nil || !isNext(spec) {
			return nil, intent.Errorf(intent.Conflict, "%s: see `meshwright admin ca status`", otherwise)
		}
		var waits []string
		for reason, clusters := range meshca.Blockers(r.State, settledBefore) {
			clusters = slices.DeleteFunc(clusters, func(c intent.Path) bool { return isLeftBehind[c] })
			if len(clusters) > 0 {
				waits = append(waits, topology.DescribeClusterNames(r.State, intent.ClusterNames(clusters))+" ("+reason+")")
			}
		}
		if len(waits) > 0 {
			slices.Sort(waits)
			return nil, intent.Errorf(intent.Conflict,
				"the root rotation is waiting for %s: try again later, or use --leave-behind to accept that calls to and from these clusters fail until they catch up",
				strings.Join(waits, " and "))
		}
		return meshca.Advance(spec), nil
	})
}

// readIssuingCA returns the validated CA in the request's body, without any other PEM blocks.
func (r *request) readIssuingCA() (intent.IssuingCA, error) {
	var body struct {
		Chain      string `json:"chain"`
		PrivateKey string `json:"privateKey"`
	}
	if err := r.ReadForm("IssuingCA", &body); err != nil {
		return intent.IssuingCA{}, err
	}
	if !r.IsStoreEncrypted() {
		return intent.IssuingCA{}, handler.ErrStoreNotEncrypted
	}
	ca, err := meshca.Parse(body.Chain, body.PrivateKey)
	if err == nil {
		err = ca.ValidateIssuingCA(r.Now())
	}
	if err != nil {
		return intent.IssuingCA{}, intent.Errorf(intent.Invalid, "the issuing CA is invalid: %v", err)
	}
	return ca.Encode()
}

// updateMeshCA stores the result of change, whose argument is nil if there is no mesh CA yet.
func (r *request) updateMeshCA(change func(*intent.MeshCASpec) (*intent.MeshCASpec, error)) (*rest.Response, error) {
	done, err := r.commitLatest(func() ([]intent.Op, error) {
		spec, err := change(r.State.MeshCA())
		if err != nil {
			return nil, err
		}
		spec.ChangedAt = r.CommandTime()
		return []intent.Op{intent.PutOp(intent.MeshCAPath, spec)}, nil
	})
	if err != nil {
		return nil, err
	}
	return &rest.Response{Status: http.StatusOK, Body: describeMeshCA(r.Store.State(), r.Now()), Revision: done.Revision}, nil
}

func describeMeshCA(st *state.State, now time.Time) response.MeshCA {
	spec := st.MeshCA()
	out := response.MeshCA{ExpiresAt: meshca.Expiry(meshca.Certificates(spec.Current.Chain))}
	addRoot := func(role response.RootRole, chain string) {
		if root := meshca.Root(chain); root != nil {
			out.Roots = append(out.Roots, response.Root{
				Role:        role,
				Fingerprint: meshca.Fingerprint(root),
				ExpiresAt:   root.NotAfter,
				Certificate: meshca.EncodeCertificates(root),
			})
		}
	}
	addRoot(response.RootPrevious, spec.PreviousRoot)
	addRoot(response.RootCurrent, spec.Current.Chain)
	addRoot(response.RootNext, spec.Next.Chain)

	blockers := meshca.Blockers(st, now.Add(-meshca.PodCertificateLifetime))
	for _, reason := range slices.Sorted(maps.Keys(blockers)) {
		out.Blockers = append(out.Blockers, response.RotationBlocker{
			Clusters: topology.NameClusters(st, &out.ClusterGroups, blockers[reason]),
			Reason:   reason,
		})
	}

	if now.After(expiry.HubCAOverdueAt(out.ExpiresAt)) {
		out.Warnings = append(out.Warnings, warning.New(warning.CertificateExpiring, "",
			"the issuing CA expires within 13 months, and all clusters' mesh CAs expire with it; replace it with `meshwright admin ca rotate`"))
	}
	var undecided []intent.Path
	for o := range st.List(intent.KindCluster, "") {
		if o.ClusterSpec().MeshCA == "" && !o.IsShutOut() {
			undecided = append(undecided, o.Path)
		}
	}
	if len(undecided) > 0 {
		names := topology.DescribeClusterNames(st, intent.ClusterNames(undecided))
		out.Warnings = append(out.Warnings, warning.New(warning.MeshCANotIssued, "", "the hub does not issue the mesh CA for "+names+"; set `meshCA: hub` in the cluster record to change that, or `meshCA: cluster` to silence this warning"))
	}
	return out
}
