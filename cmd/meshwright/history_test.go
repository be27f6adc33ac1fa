package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

// TestHistoryPages reads more changes than the hub returns in one page.
func TestHistoryPages(t *testing.T) {
	n := mustStart(t)
	var in strings.Builder
	for i := range 1200 {
		fmt.Fprintf(&in, "---\n{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: c%04d}}\n", i)
	}
	server := []string{"--server", "http://" + n.RESTAddr()}
	mustRun(t, in.String(), nil, append(server, "apply", "-f", "-")...)
	for limit, want := range map[string]int{"1100": 1100, "5000": 1200} {
		got := meshwright("", nil, append(server, "history", "--limit", limit, "-o", "json")...)
		var edits response.List[struct{ Path string }]
		if err := json.Unmarshal([]byte(got.Stdout), &edits); err != nil {
			t.Fatalf("%v: %s", err, got.Stderr)
		}
		paths := map[string]bool{}
		for _, e := range edits.Items {
			paths[e.Path] = true
		}
		if len(edits.Items) != want || len(paths) != want {
			t.Errorf("--limit %s: %d edits of %d objects, want %d", limit, len(edits.Items), len(paths), want)
		}
	}
}
