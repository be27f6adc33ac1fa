package meshca_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestBlockers(t *testing.T) {
	now := time.Now().UTC()
	older, newer := meshcatest.NewIssuingCA(t, now), meshcatest.NewIssuingCA(t, now)
	oldRoot, newRoot := meshca.Fingerprint(older.Chain[1]), meshca.Fingerprint(newer.Chain[1])
	distributing := &intent.MeshCASpec{Current: meshcatest.Encode(t, older), Next: meshcatest.Encode(t, newer)}
	const (
		unknown, notInstalled, notLoaded = "no agent has reported the cluster's roots", "the agent has not installed the latest CA", "istiod has not loaded the latest CA"
		oldCertificates                  = "pods may still have certificates from the old root for up to 24 hours"
		lacksRoot                        = "the cluster has its own CA, and does not trust the new root"
	)
	type facts = intent.ClusterFacts
	withRoots := func(roots ...string) func(*facts) { return func(f *facts) { f.Kubernetes.Roots = roots } }
	fromHub, own := v1.ClusterSpec{MeshCA: v1.CAFromHub}, v1.ClusterSpec{}
	for _, test := range []struct {
		name   string
		record v1.ClusterSpec
		edit   func(*facts)
		want   [2]string // the blockers of the activate step and of the finish step
	}{
		{"just renewed", fromHub, func(*facts) {}, [2]string{"", oldCertificates}},
		{"renewed two days ago", fromHub, func(f *facts) { f.MeshCA.IssuedAt = now.AddDate(0, 0, -2) }, [2]string{}},
		{"no facts", fromHub, func(f *facts) { *f = facts{} }, [2]string{unknown, unknown}},
		{"planned", v1.ClusterSpec{Planned: true}, func(f *facts) { *f = facts{} }, [2]string{}},
		{"offline", fromHub, func(f *facts) { f.MeshCA.Version = "earlier" }, [2]string{notInstalled, notInstalled}},
		{"one istiod is behind", fromHub, func(f *facts) { f.Meshes = append(f.Meshes, intent.MeshFacts{CAExpiry: now}) }, [2]string{notLoaded, notLoaded}},
		{"the root is not published", fromHub, withRoots(oldRoot), [2]string{notLoaded, notLoaded}},
		{"roots are not pushed", fromHub, func(f *facts) { f.Meshes[0].PushesRoots = false }, [2]string{"PROXY_CONFIG_XDS_AGENT is off, so pods may lack the new root for up to 24 hours", oldCertificates}},
		{"own CA, unrelated root", own, withRoots("other"), [2]string{}},
		{"own CA, old root", own, withRoots(oldRoot), [2]string{lacksRoot, lacksRoot}},
		{"own CA, both roots", own, withRoots(oldRoot, newRoot), [2]string{"", "the cluster has its own CA, which may still chain to the old root"}},
		{"own CA, new root", own, withRoots(newRoot), [2]string{}},
	} {
		var got [2]string
		for i, spec := range []*intent.MeshCASpec{distributing, meshca.Advance(distributing)} {
			m, cluster, expiry := fleettest.NewMemoryStore(), fleettest.ClusterPath(0), now.Add(meshca.Lifetime)
			m.MustApply(t, fleettest.PutOp(t, cluster, &test.record), intent.PutOp(intent.MeshCAPath, spec))
			f := &facts{
				Meshes:     []intent.MeshFacts{{PushesRoots: true, CAExpiry: expiry}},
				Kubernetes: &intent.KubernetesFacts{Roots: []string{oldRoot, newRoot}},
				MeshCA:     &intent.MeshCAFacts{Version: meshca.Version(m.State(), cluster), IssuedAt: now, ExpiresAt: expiry},
			}
			test.edit(f)
			status := intent.ClusterStatus{Cluster: cluster, Facts: &intent.FactsStatus{Facts: f}}
			if err := m.Run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{status}}); err != nil {
				t.Fatal(err)
			}
			for reason := range meshca.Blockers(m.State(), now.Add(-meshca.PodCertificateLifetime)) {
				got[i] += reason
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
	}
}
