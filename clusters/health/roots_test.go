package health

import (
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestCARenewal(t *testing.T) {
	now := fleettest.Epoch
	loaded, other := now.AddDate(1, 0, 0), now.AddDate(1, 0, 1)
	for _, test := range []struct {
		version string
		ca      *intent.MeshCAFacts
		want    string
	}{
		{"2", &intent.MeshCAFacts{Version: "2", ExpiresAt: loaded}, ""},
		{"", nil, "Warning The hub has no issuing CA, so it can't renew the mesh CA."},
		{"2", nil, "Progressing The agent has not installed the latest mesh CA yet."},
		{"2", &intent.MeshCAFacts{Version: "1", ExpiresAt: loaded}, "Progressing The agent has not installed the latest mesh CA yet."},
		{"2", &intent.MeshCAFacts{HasWrongClock: true}, "Error The agent keeps the old mesh CA, because the new one is not valid by the cluster's clock."},
		{"2", &intent.MeshCAFacts{Message: "forbidden"}, "Warning The agent can't install or renew the mesh CA: forbidden."},
		{"2", &intent.MeshCAFacts{Version: "2", IssuedAt: now, ExpiresAt: other}, "Progressing istiod has not loaded the latest mesh CA yet."},
		{"2", &intent.MeshCAFacts{Version: "2", IssuedAt: now.Add(-time.Hour), ExpiresAt: other}, "Warning istiod is not using the mesh CA in the cacerts Secret."},
	} {
		e := checks{
			needs: &needs{record: &v1.ClusterSpec{MeshCA: v1.CAFromHub}},
			facts: &intent.ClusterFacts{MeshCA: test.ca, Meshes: []intent.MeshFacts{{CAExpiry: loaded}}},
		}
		e.checkCARenewal(test.version, now)
		got := ""
		for _, f := range e.findings {
			got += string(f.level) + " " + f.message
		}
		if got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestMissingTwin(t *testing.T) {
	const lacks = "Error istiod's roots lack the twin of the mesh CA, so ztunnel rejects all certificates, and the calls of ambient pods fail."
	now := fleettest.Epoch
	old, loaded := now.Add(-time.Hour), now.AddDate(1, 0, 0)
	roots := []string{"root"}
	for name, test := range map[string]struct {
		ca    intent.MeshCAFacts
		roots []string
		want  string
	}{
		"it is loaded":          {intent.MeshCAFacts{Version: "2", IssuedAt: old, Twin: "twin"}, roots, ""},
		"an old agent":          {intent.MeshCAFacts{Version: "2", IssuedAt: old}, roots, lacks},
		"a new CA":              {intent.MeshCAFacts{Version: "2", IssuedAt: now}, roots, "Progressing istiod has not loaded the latest mesh CA yet."},
		"a new record":          {intent.MeshCAFacts{Version: "1", IssuedAt: old}, roots, "Progressing The agent has not installed the latest mesh CA yet."},
		"the agent can't write": {intent.MeshCAFacts{Version: "1", IssuedAt: old, Message: "forbidden"}, roots, lacks},
		"the roots are unknown": {intent.MeshCAFacts{Version: "2", IssuedAt: old}, nil, ""},
		"istiod still has its own CA": {
			intent.MeshCAFacts{Message: "not found"}, roots, "Warning The agent can't install or renew the mesh CA: not found.",
		},
	} {
		test.ca.ExpiresAt = loaded
		e := checks{
			needs: &needs{record: &v1.ClusterSpec{MeshCA: v1.CAFromHub, DataPlane: v1.Mixed}},
			facts: &intent.ClusterFacts{
				MeshCA: &test.ca, Meshes: []intent.MeshFacts{{CAExpiry: loaded}}, Kubernetes: &intent.KubernetesFacts{Roots: test.roots},
			},
		}
		e.checkCARenewal("2", now)
		got := ""
		for _, f := range e.findings {
			got += string(f.level) + " " + f.message
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
