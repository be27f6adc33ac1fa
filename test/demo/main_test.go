package main

import (
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// TestQuickstart runs the quickstart's last commands in the demo's shell.
func TestQuickstart(t *testing.T) {
	shell := doctest.NewSession(t, doctest.Config{
		Dir:     repository.Path(t, ""),
		Prefix:  []string{repository.Binary(t, "demo", "TEST_DEMO", "build-demo")},
		Timeout: 5 * time.Minute,
	})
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
