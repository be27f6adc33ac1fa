package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// TestTablesWithoutControlCharacters checks that untrusted text in a table can't send control sequences to the
// terminal.
func TestTablesWithoutControlCharacters(t *testing.T) {
	url := startServer(t, 200, "application/json", `{"columns":[{"name":"Name"},{"name":"Description"}],"rows":[{"cells":[["a"],["one\ntwo\u001b[2J\tthree"]]}]}`)
	got := meshwright("", nil, "get", "clusters", "--server", url)
	want := result{cli.ExitOK, "NAME   DESCRIPTION\na      one two [2J three\n", ""}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
