package intentcmd

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// TestApprovalCommand checks the command that a pipeline's dry run prints for the approver.
func TestApprovalCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"emr.yaml":   "{apiVersion: meshwright.io/v1, kind: Project, metadata: {name: emr}}",
		"waves.yaml": "waves: [{percent: 10}]",
		"confirmed":  "",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	const want = "meshwright apply -f emr.yaml --set main --prune --max-wait 2h0m0s --message 'commit 1' --confirm=project/emr " +
		"--confirm-file confirmed --rollout waves.yaml"
	hub := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(response.Preview{NeedsApproval: []string{"it opens emr"}})
	}))
	t.Cleanup(hub.Close)

	var out strings.Builder
	cmd := newApply(cli.NewConnection(nil))
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	cmd.SetArgs([]string{
		"--server", hub.URL, "-f", "emr.yaml", "--set", "main", "--prune", "--dry-run", "-m", "commit 1",
		"--confirm=project/emr", "--confirm-file", "confirmed", "--rollout", "waves.yaml", "--max-wait", "2h",
	})
	err := cmd.Execute()
	if err == nil || !strings.Contains(out.String(), "run this on the same commit: "+want+"\n") {
		t.Errorf("the dry run returns %v, and prints:\n%s\nwant the command %s", err, &out, want)
	}
}
