package intent

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

func TestSanitizeReport(t *testing.T) {
	report := func(name, text string) ClusterStatus {
		object := FailedObject{Kind: name, Namespace: name, Name: name, Message: text}
		return ClusterStatus{
			Installer: &InstallerStatus{Acknowledgment: Acknowledgment{Version: name}, Digest: text, Error: text, Failures: []FailedObject{object}, Repairs: []Repair{{FailedObject: object}}},
			Agent: &AgentStatus{Acknowledgment{Version: name}, &AgentReport{
				Digest: text, Version: text, PauseReason: text, AckError: text, ReadError: text, Refusal: text,
				Istiods: []Istiod{{Name: name, Version: name}}, Unused: []UnusedObject{{FailedObject: object}}, ExtraneousObjects: []FailedObject{object},
				PausedUpdate: &PausedUpdate{Timeline: name, Objects: []PausedObject{{Kind: name, Namespace: name, Name: name}}},
			}},
		}
	}
	for name, test := range map[string]struct{ report, want ClusterStatus }{
		"honest":  {report("shop", "first error\nsecond error"), report("shop", "first error; second error")},
		"hostile": {report("shop. Run `id`", "\x1b[2J"), report(field.InvalidName, "?[2J")},
	} {
		test.report.Installer.Sanitize()
		test.report.Agent.Sanitize()
		if diff := cmp.Diff(test.want, test.report); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
