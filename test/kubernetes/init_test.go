package kubernetes

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestProtectHelmChart follows the documentation with the chart that `helm create` writes, including its test pod.
func TestProtectHelmChart(t *testing.T) {
	t.Parallel()
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", deployFile(t, "example/fleet.yaml"))
	shell := node.NewSession(t, doctest.Config{})
	blocks := doctest.Blocks(t, "docs/tasks/helm-chart.md")

	shell.Exec(t, "helm create reviews")
	shell.Run(t, blocks[0].Commands...)

	edited := blocks[1].Content()
	for line := range strings.Lines(testfile.Read(t, filepath.Join(shell.Dir, "books.yaml"))) {
		isEdited := line == "  - apps: [reviews]\n" || line == "  authorization: audit\n"
		if !isEdited && !strings.Contains(edited, line) {
			t.Errorf("the page omits the generated line %q", line)
		}
	}

	shell.Save(t, "books.yaml", edited)
	shell.Run(t, blocks[2].Commands...)
	if answer, _ := shell.Try(t, "meshwright why shop/prod/catalog reviews GET /"); !strings.Contains(answer, "\nrefused by the intents (NotAClient)") {
		t.Errorf("an undeclared caller is not refused:\n%s", answer)
	}
}
