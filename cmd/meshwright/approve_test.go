package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestApproveList approves two agents with one list, although an impostor has used the name of one.
func TestApproveList(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	script := h.mustRun("", "cluster", "add", "--shared")
	start := func(name string) agentProcess { return h.startWithToken(t.TempDir(), tokenOf(script, name)) }
	first, second, impostor, namesake, stranger := start("shop-7"), start("shop-8"), start("shop-8"), start("shop-1"), start("shop-99")
	stranger.waitForKey()
	list := "# the first delivery\nshop-7 " + first.waitForKey() + "\r\n\nedge/shop-8\t" + second.waitForKey() + " # a comment\n"
	for i := range 300 {
		list += fmt.Sprintf("shop-%d %032x\n", 100+i, i)
	}
	check := func(list string, want result) {
		t.Helper()
		got := h.run(list, "cluster", "approve", "-f", "-")
		got.Stdout = regexp.MustCompile(`127.0.0.1:\d+ +`).ReplaceAllString(regexp.MustCompile(`ADDRESS +`).ReplaceAllString(got.Stdout, "ADDRESS "), "ADDRESS ")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("approve (-want +got):\n%s", diff)
		}
	}

	const others = "No matching request yet from: shop-100, shop-101, shop-102 and 297 more\n" +
		"Waiting, but not in the list: %d (see `meshwright cluster requests`)\n"
	impostorKey, namesakeKey := impostor.waitForKey(), namesake.waitForKey()
	check(list, result{
		cli.ExitRefused, "2 approved, 0 already approved, 300 missing, 0 refused, 1 mismatched\n" + fmt.Sprintf(others, 2) + `
MISMATCH   KEY                                ADDRESS PROBLEM
shop-8     ` + impostorKey + `   ADDRESS the list has another key for this cluster
`,
		"meshwright: the mismatched requests were not approved, and may come from an attacker: check each request, and then correct the list or run `meshwright cluster deny CLUSTER KEY`\n",
	})
	first.waitUntilConnected("edge/shop-7")
	second.waitUntilConnected("edge/shop-8")

	h.mustRun("", "cluster", "deny", "shop-8", impostorKey)
	revision := h.revision()
	check(list, result{Stdout: "0 approved, 2 already approved, 300 missing, 0 refused, 0 mismatched\n" + fmt.Sprintf(others, 2)})
	check(list+"shop-1 "+namesakeKey, result{
		cli.ExitRefused, "0 approved, 2 already approved, 300 missing, 1 refused, 0 mismatched\n" + fmt.Sprintf(others, 1) + `
REFUSED   REASON
shop-1    cluster shop-1 is already registered, and this agent would replace its current agent and receive its configuration and Secrets; if you intend that, approve it with --replace, or replace=true
`,
		"meshwright: some expected agents were not approved\n",
	})
	if now := h.revision(); now != revision {
		t.Errorf("repeating the command changed the revision from %s to %s", revision, now)
	}
}

func TestApproveUsage(t *testing.T) {
	t.Parallel()
	key := strings.Repeat("0", 32)
	withoutKey, withShortKey := testfile.Temp(t, "\nshop-7\n"), testfile.Temp(t, "shop-7 9b74\n")
	for args, want := range map[string]string{
		"shop-7":                     "specify either CLUSTER KEY, or a list",
		"shop-7 " + key + " -f -":    "specify either CLUSTER KEY, or a list",
		"shop-7 " + key + " -o json": "-o requires -f",
		"-f -":                       "(stdin) lists no agents",
		"-f " + withoutKey:           ":2: expected a cluster's name and the 32 hexadecimal digits",
		"-f " + withShortKey:         ":1: expected a cluster's name and the 32 hexadecimal digits",
	} {
		checkFailure(t, meshwright("", nil, strings.Fields("cluster approve "+args)...), cli.ExitUsage, want)
	}
}
