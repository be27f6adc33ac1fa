package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestRejectionsNameLines checks that violations name the lines of the user's file.
func TestRejectionsNameLines(t *testing.T) {
	url := startServer(t, 422, "application/problem+json", `{"title":"Unprocessable Entity","status":422,"detail":"the transaction holds objects that are not legal",
		"errors":[{"field":"/operations/0/body/spec/network","message":"is no label value"},{"field":"/operations/1/path","message":"is in the way"},{"field":"/else","message":"is odd"}],"requestId":"r1"}`)
	dir := t.TempDir()
	file := filepath.Join(dir, "in.yaml")
	testfile.Write(t, file, "anchor: "+group+"\n---\nanchor: /v2/cluster-providers/edge/clusters/c1\nspec:\n  network: '-'\n")
	got := meshwright("", nil, "apply", "-f", dir, "--server", url)
	want := result{cli.ExitRefused, "", "meshwright: 422 Unprocessable Entity: the transaction holds objects that are not legal\n" +
		"  " + file + ":5 (document 2): /spec/network: is no label value\n" +
		"  " + file + ":1 (document 1): is in the way\n" +
		"  /else: is odd\n" +
		"(request id r1)\n"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestPreview prints each kind of change.
func TestPreview(t *testing.T) {
	url := startServer(t, 200, "application/json", `{"revision":1,"clusters":[{"cluster":"edge/c1",
		"added":[{"apiVersion":"v1","kind":"Gateway","metadata":{"namespace":"ns","name":"a"},"spec":{}}],
		"changed":[{"kind":"VirtualService","namespace":"ns","name":"b","patch":{"spec":{"http":[{"timeout":"1s"}]}}}],
		"removed":[{"kind":"DestinationRule","namespace":"ns","name":"c"}]}],"warnings":["mind the gap"]}`)
	got := meshwright("anchor: "+group+"\n", nil, "apply", "--dry-run", "-f", "-", "--server", url)
	want := result{cli.ExitOK, `cluster edge/c1
  + Gateway ns/a
  ~ VirtualService ns/b
      spec:
        http:
        - timeout: 1s
  - DestinationRule ns/c
`, "warning: mind the gap\n"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestPreviewOfManyCalls checks that declared clients share a line if they change alike, and that no other change does.
func TestPreviewOfManyCalls(t *testing.T) {
	var p response.Preview
	add := func(kind response.NodeKind, name, now string) {
		p.Traffic = append(p.Traffic, response.CallChange{
			From: response.TrafficNode{Kind: kind, Name: name, Group: group}, Host: "stock", Port: 80, Clusters: []string{"edge/c1"},
			Effect: response.BecomesPossible, Now: []string{now}, Text: name + " can now call stock:80: " + now,
		})
	}
	for i := range 20 {
		add(response.NodeApp, fmt.Sprint("till", i), "GET is allowed")
	}
	add(response.NodeAnyApp, "any app", "GET is allowed")
	add(response.NodeApp, "office", "all calls are allowed")
	body, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	got := meshwright("anchor: "+group+"\n", nil, "apply", "--dry-run", "-f", "-", "--server", startServer(t, 200, "application/json", string(body)))
	want := result{cli.ExitOK, fmt.Sprintf(`calls
  + 20 calls from edge/c1 become possible: GET is allowed
      such as %s/till0 to stock:80, %[1]s/till1 to stock:80, %[1]s/till2 to stock:80; -o yaml lists all
  + any app can now call stock:80: GET is allowed
  + office can now call stock:80: all calls are allowed
No cluster's configuration would change.
`, filepath.Base(group)), ""}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestLargeFolder changes a few documents of a folder with more objects than one transaction takes.
func TestLargeFolder(t *testing.T) {
	doc := func(kind, metadata, spec string) string {
		return fmt.Sprintf("---\n{apiVersion: meshwright.io/v1, kind: %s, metadata: {%s}, spec: {%s}}\n", kind, metadata, spec)
	}
	group := func(name string) string {
		return doc("Group", "name: "+name, "namespace: "+name+", placements: [{apps: [web, api], selector: {tier: dc}}]")
	}
	service := func(group, allow string) string {
		return doc("Service", "name: api, group: "+group, "port: 80, targetPort: 80, clients: [{name: web, allow: ["+allow+"]}]")
	}
	var filler strings.Builder
	for i := range 1000 {
		filler.WriteString(doc("Cluster", fmt.Sprint("name: idle-", i), ""))
	}
	base := doc("Cluster", "name: dc-1, labels: {tier: dc}", "") + doc("Cluster", "name: dc-2, labels: {tier: dc}", "") + group("prod")
	stored := base + service("prod", "GET /a, POST /b")
	changed := base + service("prod", "GET /a")

	url := newClient(t, mustStart(t)).URL()
	rollout := "apply --rollout " + testfile.Temp(t, "waves: [{percent: 50}]\nsoak: 1h")
	run := func(text, command string) result {
		return meshwright(text, nil, append(strings.Fields(command), "-f", "-", "--server", url)...)
	}
	want := result{cli.ExitUsage, "", "meshwright: a rollout is one transaction, and these 1008 objects need 2: change fewer objects at a time, or omit --rollout\n"}
	if diff := cmp.Diff(want, run(filler.String()+stored, rollout)); diff != "" {
		t.Errorf("the first apply (-want +got):\n%s", diff)
	}
	mustRun(t, filler.String()+stored, nil, "apply", "-f", "-", "--server", url)

	// The unchanged clusters must make no difference to a dry run.
	compare := func(name, text string, diffCode int) {
		t.Helper()
		for command, code := range map[string]int{"diff": diffCode, "apply --dry-run": 0} {
			small, large := run(text, command), run(filler.String()+text, command)
			if diff := cmp.Diff(small.Stdout, large.Stdout); diff != "" || large.Code != code {
				t.Errorf("%s, %s: exit code %d, want %d (-small +large):\n%s%s", name, command, large.Code, code, diff, large.Stderr)
			}
		}
	}
	compare("no change", stored, 0)
	compare("a removed access point", changed, 1)
	compare("a service in a new group", stored+group("test")+service("test", "GET /a"), 1)

	for _, want := range []string{"started   rollout 3\n", "running   rollout 3\n"} {
		if got := run(filler.String()+changed, rollout); got.Code != 0 || got.Stdout != want {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
	compare("a revert of the rollout", stored, 1)
}

// TestSeveralTransactions applies more objects than one transaction takes.
func TestSeveralTransactions(t *testing.T) {
	var sizes []int
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body bytes.Buffer
		body.ReadFrom(r.Body)
		sizes = append(sizes, strings.Count(body.String(), `"method":"PUT"`))
		if len(sizes) == 2 {
			w.WriteHeader(http.StatusConflict)
			return
		}
		fmt.Fprint(w, `{"results":[{"path":"/v2/x","effect":"replaced"}]}`)
	}))
	t.Cleanup(srv.Close)
	var in strings.Builder
	for i := range 1500 {
		fmt.Fprintf(&in, "---\nanchor: /v2/cluster-providers/edge/clusters/c%d\n", i)
	}
	got := meshwright(in.String(), nil, "apply", "-f", "-", "-o", "json", "--server", srv.URL)
	want := result{
		cli.ExitRefused, "[\n  {\n    \"path\": \"/v2/x\",\n    \"effect\": \"updated\"\n  }\n]\n",
		"The 1500 objects need 2 transactions. Each is applied whole or not at all. If one fails, those before it stay applied.\n" +
			"meshwright: 409 Conflict\n",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]int{1000, 500}, sizes); diff != "" {
		t.Error(diff)
	}
}
