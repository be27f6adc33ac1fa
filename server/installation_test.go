package server

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
)

func TestInstallationThatAwaitsService(t *testing.T) {
	got := newInstallation(&agentpb.Installation{Failures: []*agentpb.ObjectResult{{Kind: "Service", Name: "web", Pending: true, AwaitsService: true}}})
	want := intent.InstallerStatus{Failed: 1, Failures: []intent.FailedObject{{Kind: "Service", Name: "web", IsPending: true, AwaitsService: true}}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
