package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// TestDoctorWithoutFacts checks that doctor does not report a cluster as healthy if its agent can't collect any
// facts. TestPods covers clusters that report facts.
func TestDoctorWithoutFacts(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	h.startAgent(t.TempDir(), nil, "--join-token", h.newToken("edge/shop-1"), "--istiod", "http://127.0.0.1:1")
	env := cli.Environment{"MESHWRIGHT_SERVER": h.url()}
	waitForLine(t, func() string { return meshwright("", env, "doctor", "edge/shop-1").Stdout }, "Unknown", "Facts", "no permissions")
	got := meshwright("", env, "doctor", "edge/shop-1")
	want := []any{
		cli.ExitRefused, "meshwright: cluster shop-1 is not known to be in sync and healthy\n",
		`Sync:   Pending (WaitingForIstiod): the agent is waiting for an istiod to connect
Health: Unknown

LEVEL     CHECK   FINDING
Unknown   Facts   Some facts are unknown, because the agent can't read from istiod: istiod at 127.0.0.1:1: Get "http://127.0.0.1:1/version": dial tcp 127.0.0.1:1: connect: connection refused.
Unknown   Facts   Some facts are unknown, because the agent has no permissions in Kubernetes: set permissions in its chart, or start it with --kubeconfig.
`,
	}
	if diff := cmp.Diff(want, []any{got.Code, got.Stderr, got.Stdout}); diff != "" {
		t.Errorf("doctor (-want +got):\n%s", diff)
	}
	if got := meshwright("", env, "doctor", "edge/shop-2", "-o", "json"); got.Code != cli.ExitRefused || !strings.Contains(got.Stdout, "No agent has reported the cluster's facts.") {
		t.Errorf("doctor for a cluster without an agent: %+v", got)
	}
}
