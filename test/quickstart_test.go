package test

import (
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// TestExampleIstiods attaches real istiods to the agents and the hub of `make run`, as `make run-istiod` does.
func TestExampleIstiods(t *testing.T) {
	t.Parallel()
	attach := repository.Binary(t, "exampleistiod", "TEST_EXAMPLE_ISTIOD", "build-example-istiod")
	shell := doctest.NewPageSession(t)
	shell.Exec(t, "make run")
	runIstiod := func(cluster string) {
		shell.Exec(t, "(cd "+repository.Path(t, "")+" && exec "+attach+" "+cluster+") >>istiods.log 2>&1 &")
	}

	blocks := doctest.Blocks(t, "docs/tutorial/quickstart.md")
	runIstiod("")
	shell.Retry(t, blocks[0].Commands...)
	shell.Run(t, blocks[1].Commands...)
	runIstiod("lab")
	shell.Retry(t, blocks[2].Commands...)

	// With istiods attached, the answer no longer rests on the intents alone.
	if output, code := shell.Try(t, "meshwright why frontend catalog DELETE /items/7"); code != 80 {
		t.Errorf("meshwright why exited with code %d, want 80 for a refused call:\n%s", code, output)
	}
}
