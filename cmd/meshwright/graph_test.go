package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestOversizedGraph(t *testing.T) {
	env := cli.Environment{"MESHWRIGHT_SERVER": "http://" + mustStart(t).RESTAddr()}
	const cluster = "apiVersion: meshwright.io/v1\nkind: Cluster\nmetadata: {name: c}\nspec: {}\n"
	mustRun(t, cluster+fleettest.RingDocuments("bank", "c", 3)+fleettest.RingDocuments("shop", "c", 151), env, "apply", "-f", "-")

	for line, want := range map[string]string{
		"graph": "GROUP       BOXES   ARROWS\nbank/prod   3       3\nshop/prod   151     151\n" +
			"meshwright: the call graph is too large to draw: it has 154 boxes and 154 arrows, and the limits are 150 and 300; " +
			"specify a group, as in `meshwright graph group bank/prod`, or --cluster, or use -o dot\n",
		"graph group shop/prod": "meshwright: the call graph is too large to draw: it has 151 boxes and 151 arrows, and the limits are 150 and 300; " +
			"specify a service or --cluster, or use -o dot\n",
	} {
		got := meshwright("", env, strings.Fields(line)...)
		if strings.HasPrefix(got.Stderr, "note: ") {
			_, got.Stderr, _ = strings.Cut(got.Stderr, "\n")
		}
		if d := cmp.Diff(result{Code: cli.ExitRefused, Stderr: want}, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", line, d)
		}
	}

	if got := strings.Count(mustRun(t, "", env, "graph", "group", "bank/prod"), "data-from"); got != 3 {
		t.Errorf("the suggested drawing has %d arrows, want 3", got)
	}
	for _, format := range []string{"dot", "mermaid"} {
		if got := strings.Count(mustRun(t, "", env, "graph", "-o", format), ":8080"); got != 154 {
			t.Errorf("-o %s has %d calls, want 154", format, got)
		}
	}
}
