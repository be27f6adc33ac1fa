package pipeline

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestClusterDrainWarning turns reports of failed calls on, and then writes a record that omits the field.
func TestClusterDrainWarning(t *testing.T) {
	const closed = "open TCP connections of all sidecars and gateways on c0 will be closed within 45 s, because reportFailedCalls is turned "
	h := newHub(t)
	for _, step := range []struct {
		name            string
		reports, dryRun bool
		want            []string
	}{
		{"a preview, which lists the drain instead", true, true, nil},
		{"turned on", true, false, []string{closed + "on"}},
		{"again", true, false, nil},
		{"omitted", false, false, []string{closed + "off"}},
	} {
		spec := fleettest.ClusterSpec(0)
		spec.ReportFailedCalls = new(step.reports)
		got := warning.Strings(h.mustSubmit(Options{DryRun: step.dryRun}, fleettest.PutOp(t, fleettest.ClusterPath(0), spec, "index", "0")).Warnings)
		if !slices.Equal(got, step.want) {
			t.Errorf("%s: got %q, want %q", step.name, got, step.want)
		}
	}
}

// TestKeptPolicyWarning grants, narrows and revokes a client's calls.
func TestKeptPolicyWarning(t *testing.T) {
	for action, wantsWarnings := range map[v1.Action]bool{v1.Allow: true, v1.Deny: false} {
		h := newHub(t)
		spec := fleettest.ServiceSpec(0)
		spec.KeptPolicies = []v1.KeptPolicy{{Name: "viewer", Action: action}, {Name: "viewer", Action: action, Digest: "0123456789abcdef"}}
		revoke := intent.Op{Method: intent.Delete, Path: service + "/clients/till"}
		for _, step := range []struct {
			name            string
			op              intent.Op
			dryRun, revokes bool
		}{
			{"the list", fleettest.PutOp(t, service, spec), false, false},
			{"a new client", fleettest.PutOp(t, revoke.Path, fleettest.ClientSpec()), false, false},
			{"a preview of its revocation", revoke, true, true},
			{"its first rule", fleettest.PutOp(t, revoke.Path+"/rules/get", fleettest.ClientRuleSpec("GET")), false, true},
			{"another rule", fleettest.PutOp(t, revoke.Path+"/rules/put", fleettest.ClientRuleSpec("PUT")), false, false},
			{"a deleted rule", intent.Op{Method: intent.Delete, Path: revoke.Path + "/rules/put"}, false, true},
		} {
			var want []string
			if step.revokes && wantsWarnings {
				want = []string{"service p/g0/in0: this change revokes calls of till, but an ALLOW policy that the service keeps (viewer) " +
					"may still admit them: check with `meshwright why --callers p/g0/in0`"}
			}
			warnings := slices.DeleteFunc(h.mustSubmit(Options{DryRun: step.dryRun}, step.op).Warnings, func(w warning.Warning) bool {
				return w.Name != warning.KeptPolicyMayAllow
			})
			if got := warning.Strings(warnings); !slices.Equal(got, want) {
				t.Errorf("%s, with a kept %s: got %q, want %q", step.name, action, got, want)
			}
		}
	}
}

// TestKeptPolicyWarningForAccount revokes the pods of a client by giving its app another service account.
func TestKeptPolicyWarningForAccount(t *testing.T) {
	h := newHub(t)
	spec := fleettest.ServiceSpec(0)
	spec.KeptPolicies = []v1.KeptPolicy{{Name: "viewer", Action: v1.Allow}}
	h.mustSubmit(Options{}, fleettest.PutOp(t, service, spec))
	for app, want := range map[string]bool{fleettest.ClientSpec().App: true, spec.App: false} {
		group := *h.Store.State().Get(service.Group()).GroupSpec()
		group.ServiceAccounts = map[string]string{app: "other"}
		warnings := h.mustSubmit(Options{DryRun: true}, fleettest.PutOp(t, service.Group(), &group)).Warnings
		if slices.ContainsFunc(warnings, func(w warning.Warning) bool { return w.Name == warning.KeptPolicyMayAllow }) != want {
			t.Errorf("another account for %s causes the warnings %v", app, warnings)
		}
	}
}
