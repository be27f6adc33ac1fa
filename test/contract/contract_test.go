package contract

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestGeneratedClient generates a client with the default settings, and runs testdata/use_client.py with it.
func TestGeneratedClient(t *testing.T) {
	t.Parallel()
	node, dir := startExample(t), t.TempDir()
	run(t, dir, "openapi-python-client", "generate", "--url", node.URL()+"/openapi.yaml", "--fail-on-warning", "--meta=none", "--output-path=generated")
	run(t, dir, "python3", testdata(t, "use_client.py"), node.URL())
}

// TestSchemathesis sends valid and invalid requests, and compares the responses with the OpenAPI document.
// Each case has its own node, so that deletions don't remove the objects that other requests need.
func TestSchemathesis(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, methods string }{
		{"reads", "GET"},
		{"writes", "POST|PUT|PATCH"},
		{"deletions", "DELETE"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			run(t, t.TempDir(), "schemathesis", "--config-file", testdata(t, "schemathesis.toml"), "run", startExample(t).URL()+"/openapi.json",
				"--checks=not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance,response_headers_conformance",
				"--include-method-regex", c.methods, "--exclude-path-regex=/watch$") // a watch never ends
		})
	}
}

func startExample(t *testing.T) *meshwright.Node {
	t.Helper()
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", repository.Path(t, "deploy/example/fleet.yaml"), "-f", testdata(t, "objects.yaml"))
	node.Put(t, "/v2/projects/shop/groups/prod/services/catalog/routes/slow", "{timeout: 5s}")
	return node
}

func testdata(t *testing.T, name string) string {
	t.Helper()
	return repository.Path(t, filepath.Join("test/contract/testdata", name))
}

func run(t *testing.T, dir, program string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "PYTHONPATH="+dir, "SCHEMATHESIS_HOOKS="+testdata(t, "hooks.py"))
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatalf("%s: %v", program, err)
	}
}
