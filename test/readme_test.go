package test

import (
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// TestREADME attaches real istiods to the agents of `make run`, as `make run-istiod` does.
func TestREADME(t *testing.T) {
	t.Parallel()
	attach := repository.Binary(t, "exampleistiod", "TEST_EXAMPLE_ISTIOD", "build-example-istiod")
	shell := doctest.NewPageSession(t)
	shell.Exec(t, "make run")
	shell.Exec(t, "(cd "+repository.Path(t, "")+" && exec "+attach+") >istiods.log 2>&1 &")

	for _, block := range doctest.Blocks(t, "README.md") {
		shell.Retry(t, block.Commands...)
	}

	// With istiods attached, the answer no longer rests on the intents alone.
	if output, code := shell.Try(t, "meshwright why frontend catalog DELETE /items/7"); code != 80 {
		t.Errorf("meshwright why exited with code %d, want 80 for a refused call:\n%s", code, output)
	}
}
