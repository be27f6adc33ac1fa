package main

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// checkSameBundles applies the short and long forms of the same documents. Both must describe the same objects
// and produce the same bundles. They are applied to the same node, because bundles contain the creation times
// of their intents.
func checkSameBundles(t *testing.T, base, short, long string, clusters int) {
	t.Helper()
	c := newClient(t, mustStart(t))
	apply := func(text string) []string {
		t.Helper()
		got := meshwright(text, nil, "apply", "-f", "-", "--server", c.URL())
		if got.Code != cli.ExitOK {
			t.Fatalf("apply: %+v", got)
		}
		return strings.Split(strings.TrimSpace(got.Stdout), "\n")
	}
	apply(base)
	before := bundleHashes(t, c)
	apply(short)
	want := bundleHashes(t, c)
	if len(want) != clusters || cmp.Equal(before, want) {
		t.Fatalf("the short form changes the bundles %v to %v", before, want)
	}
	longLines := apply(long)
	if diff := cmp.Diff(want, bundleHashes(t, c)); diff != "" {
		t.Errorf("the bundles differ (-short +long):\n%s", diff)
	}
	shortLines := apply(short)
	if all := strings.Join(append(longLines, shortLines...), "\n"); strings.Contains(all, "created ") || len(shortLines) != len(longLines) {
		t.Errorf("the forms describe different objects:\n%s", all)
	}
}

func checkSize(t *testing.T, text string, maxLines int) {
	t.Helper()
	if n := strings.Count(text, "\n"); n > maxLines {
		t.Errorf("the documents have %d lines, want at most %d", n, maxLines)
	}
	if long := regexp.MustCompile(`.{121,}`).FindString(text); long != "" {
		t.Errorf("this line has more than 120 columns: %s", long)
	}
}

func TestBoutiqueInShortForm(t *testing.T) {
	short, long := testfile.Read(t, "../../test/traffic/testdata/boutique.yaml"), testfile.Read(t, "../../test/traffic/testdata/boutique-long.yaml")
	checkSize(t, short, 150)
	var clusters strings.Builder
	for i, name := range []string{"a", "b", "c"} {
		fmt.Fprintf(&clusters, `---
{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: %[1]s}, spec: {network: %[1]s, gateways: [
  {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1%[2]d]}, {name: ingressgateway, role: ingress, addresses: [192.0.2.2%[2]d]}]}}
`, name, i)
	}
	checkSameBundles(t, clusters.String(), short, strings.ReplaceAll(long, "${NS}", "boutique"), 3)
}

func TestFirstIntentInShortForm(t *testing.T) {
	for _, block := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(testfile.Read(t, "../../README.md"), -1) {
		if strings.Contains(block[1], "kind: Service\n") {
			checkSize(t, block[1], 12)
			checkSameBundles(t, testfile.Read(t, "../../deploy/example/fleet.yaml"), block[1], testfile.Read(t, "testdata/first-intent-long.yaml"), 2)
			return
		}
	}
	t.Error("README.md has no Service")
}

const shortGroup = "{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: default}}\n"

// TestConcurrentReplacements creates and replaces one service from several concurrent writers. Every write must
// succeed, and the final service must match one writer's document.
func TestConcurrentReplacements(t *testing.T) {
	url := newClient(t, mustStart(t)).URL()
	mustRun(t, shortGroup, nil, "apply", "-f", "-", "--server", url)
	texts := make([]string, 6)
	var writers sync.WaitGroup
	for i := range texts {
		texts[i] = fmt.Sprintf("{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: s}, spec: {appLabel: app=s, port: 80, clients: [{name: c%d, allow: [GET /]}]}}", i)
		writers.Go(func() {
			if got := meshwright(texts[i], nil, "apply", "-f", "-", "--server", url); got.Code != cli.ExitOK {
				t.Errorf("writer %d: %+v", i, got)
			}
		})
	}
	writers.Wait()
	same := 0
	for _, text := range texts {
		if meshwright(text, nil, "diff", "-f", "-", "--server", url).Code == cli.ExitOK {
			same++
		}
	}
	if same != 1 {
		t.Errorf("the service equals %d of the documents:\n%s", same, meshwright("", nil, "export", "--server", url).Stdout)
	}
}
