package main

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// TestQuickstart runs the quickstart's last commands in the demo's shell.
func TestQuickstart(t *testing.T) {
	shell := doctest.NewSession(t, doctest.Config{
		Dir:     repository.Path(t, ""),
		Prefix:  []string{repository.Binary(t, "demo", "TEST_DEMO", "build-demo")},
		Timeout: 5 * time.Minute,
	})
	// This process is outside the demo's namespaces, like the user's browser.
	console := regexp.MustCompile(`http://127.0.0.1:\d+/ui/`).FindString(shell.Exec(t, "echo $CONSOLE"))
	if page, err := process.Get(console); err != nil || !strings.Contains(page, "Meshwright") {
		t.Errorf("the console at %s: %v\n%s", console, err, page)
	}

	for _, block := range doctest.Blocks(t, "docs/tutorial/quickstart.md") {
		for _, command := range block.Commands {
			if strings.HasPrefix(command.Text, "from-pod") {
				shell.Retry(t, command) // A change takes a moment to reach the proxies.
			} else {
				shell.Run(t, command)
			}
		}
	}
}
