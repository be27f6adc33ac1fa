package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestApplyEqualsPost sends the same text to one node with the apply command, and to a second node with a plain
// POST /v2/apply. The results, the warnings and the errors, including their lines and fields, must be the same.
func TestApplyEqualsPost(t *testing.T) {
	applied, posted := newClient(t, mustStart(t)).URL(), newClient(t, mustStart(t)).URL()
	const service = "apiVersion: meshwright.io/v1\nkind: Service\nmetadata: {name: catalog, project: shop, group: prod}\nspec:\n"
	for _, step := range []struct {
		name, text string
		code       int
		places     []string // error locations, as "LINE FIELD"
	}{
		{"no document", "", cli.ExitUsage, nil},
		{"a missing group", service + "  port: 80\n", cli.ExitRefused, []string{"3 metadata.group"}},
		{"new objects", testfile.Read(t, "../../deploy/example/fleet.yaml"), cli.ExitOK, nil},
		{"a replacement with a warning", service + "  port: 8080\n  targetPort: 8080\n  protocol: HTTP\n  clients: [{name: frontend, deny: ['DELETE *', FETCH /a]}]\n", cli.ExitOK, nil},
		{"an unknown field", service + "  port: 80\n  prot: 80\n", cli.ExitUsage, []string{"6 spec.prot"}},
		{"an invalid value", shortGroup + "---\n" + service + "  port: 70000\n", cli.ExitRefused, []string{"7 spec.port"}},
	} {
		file := testfile.Temp(t, step.text)
		answer := process.MustSend(t, http.DefaultClient, "POST", posted+"/v2/apply?confirm=true", step.text, "Content-Type: application/x-www-form-urlencoded")
		var body struct {
			response.Transaction
			problem.Problem
		}
		if err := json.Unmarshal([]byte(answer.Body), &body); err != nil {
			t.Fatal(err)
		}

		want := result{Code: step.code}
		for _, r := range body.Results {
			want.Stdout += fmt.Sprintf("%-9s %s\n", r.Effect, r.Name)
		}
		for _, w := range body.Warnings {
			want.Stderr += "warning: " + w.String() + "\n"
		}
		if answer.Status != http.StatusOK {
			want.Stderr = fmt.Sprintf("meshwright: %d %s: %s\n", answer.Status, body.Title, body.Detail)
		}
		var places []string
		for _, v := range body.Errors {
			places = append(places, fmt.Sprintf("%d %s", v.Line, v.Field))
			want.Stderr += fmt.Sprintf("  %s:%d (document %d): %s: %s\n", file, v.Line, v.Document, v.Field, v.Message)
		}
		if diff := cmp.Diff(step.places, places); diff != "" {
			t.Errorf("%s: the places of the errors (-want +got):\n%s", step.name, diff)
		}

		got := meshwright("", nil, "apply", "-f", file, "--confirm", "--server", applied)
		got.Stderr = varying.ReplaceAllString(got.Stderr, "")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-POST +apply):\n%s", step.name, diff)
		}
	}
}

// TestPreview prints each kind of change to a generated object.
func TestPreview(t *testing.T) {
	url := startServer(t, 200, "application/json", `{"revision":1,"clusters":[{"cluster":"edge/c1",
		"added":[{"apiVersion":"v1","kind":"Gateway","metadata":{"namespace":"ns","name":"a"},"spec":{}}],
		"changed":[{"kind":"VirtualService","namespace":"ns","name":"b","patch":{"spec":{"http":[{"timeout":"1s"}]}}}],
		"removed":[{"kind":"DestinationRule","namespace":"ns","name":"c"}]}],"warnings":[{"name":"NoClients","message":"mind the gap"}]}`)
	got := meshwright(shortGroup, nil, "apply", "--dry-run", "-f", "-", "--server", url, "-o", "wide")
	want := result{cli.ExitOK, `cluster c1
  + Gateway ns/a
  ~ VirtualService ns/b
      spec:
        http:
        - timeout: 1s
  - DestinationRule ns/c
0 documents, 0 calls and 1 cluster change.
`, "warning: mind the gap\n"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestPreviewOfManyCalls checks that identical changes to declared clients are combined into one line, and that
// no other changes are combined.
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
	got := meshwright(shortGroup, nil, "apply", "--dry-run", "-f", "-", "--server", serveJSON(t, p))
	want := result{cli.ExitOK, `calls
  + 20 calls from c1 become possible: GET is allowed (p/g/till0 to stock:80, p/g/till1 to stock:80, p/g/till2 to stock:80 and 17 more)
  + any app can now call stock:80: GET is allowed
  + office can now call stock:80: all calls are allowed
  This is a summary. To see each call, use -o wide.
0 documents, 22 calls and 0 clusters change.
`, ""}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestPreviewOfClosedDataCenter checks that a summary counts the calls of a deleted cluster, but names each call that
// other clusters lose.
func TestPreviewOfClosedDataCenter(t *testing.T) {
	p := response.Preview{Objects: []response.ObjectChange{{Path: intent.ClusterPath("edge", "dc"), Effect: intent.Deleted}}}
	p.Documents = []response.DocumentChange{{Name: "cluster dc", Before: "kind: Cluster\n"}}
	for i := range 5 {
		for _, c := range [][2]string{{"edge/dc", "the app no longer runs there"}, {"edge/shop-1", "no cluster runs the service"}} {
			p.Traffic = append(p.Traffic, response.CallChange{
				From: response.TrafficNode{Kind: response.NodeApp, Name: "a", Group: group}, Host: fmt.Sprint("s", i), Port: 80, Clusters: []string{c[0]},
				Effect: response.BecomesImpossible, Before: []string{c[1]}, IsDeparture: c[0] == "edge/dc",
			})
		}
	}
	for i := range 300 {
		p.Clusters = append(p.Clusters, response.ClusterDiff{Cluster: fmt.Sprint("edge/shop-", i), Removed: []response.ObjectRef{{Name: fmt.Sprint("of-shop-", i)}}})
	}
	for i := range 12 {
		p.Notes = append(p.Notes, fmt.Sprint("note ", i))
	}
	want := `- cluster dc
calls
  - 5 calls from dc become impossible: the app no longer runs there (p/g/a to s0:80, p/g/a to s1:80, p/g/a to s2:80 and 2 more)
  - 5 calls from shop-1 become impossible: no cluster runs the service (p/g/a to s0:80, p/g/a to s1:80, p/g/a to s2:80, p/g/a to s3:80, p/g/a to s4:80)
  ! ` + strings.Join(p.Notes, "\n  ! ") + `
  This is a summary. To see each call, use -o wide.
1 document, 10 calls and 300 clusters change.
`
	got := meshwright(shortGroup, nil, "apply", "--dry-run", "-f", "-", "--server", serveJSON(t, p))
	if diff := cmp.Diff(result{cli.ExitOK, want, ""}, got); diff != "" {
		t.Error(diff)
	}
}

// TestLargeFolder changes a few documents in a folder that has more objects than one rollout may change.
func TestLargeFolder(t *testing.T) {
	doc := func(kind, metadata, spec string) string {
		return fmt.Sprintf("---\n{apiVersion: meshwright.io/v1, kind: %s, metadata: {%s}, spec: {%s}}\n", kind, metadata, spec)
	}
	group := func(name string) string {
		return doc("Group", "name: "+name, "namespace: "+name+", apps: {api: {labels: {app: api}}}, placements: [{apps: [web, api], selector: {tier: dc}}]")
	}
	service := func(group, allow string) string {
		return doc("Service", "name: api, group: "+group, "port: 80, protocol: HTTP, targetPort: 80, clients: [{name: web, allow: ["+allow+"]}]")
	}
	var filler strings.Builder
	for i := range 2000 {
		filler.WriteString(doc("Cluster", fmt.Sprint("name: idle-", i), ""))
	}
	base := doc("Cluster", "name: dc-1, labels: {tier: dc}", "") + doc("Cluster", "name: dc-2, labels: {tier: dc}", "") + group("prod")
	stored := base + service("prod", "GET /a, POST /b")
	changed, widened := base+service("prod", "GET /a"), base+service("prod", "GET /a, POST /b, PUT /b")

	url := newClient(t, mustStart(t)).URL()
	rollout := "apply --rollout " + testfile.Temp(t, "waves: [{percent: 50}]\nsoak: 1h")
	run := func(text, command string) result {
		return meshwright(text, nil, append(strings.Fields(command), "-f", "-", "--server", url)...)
	}
	mustRun(t, filler.String()+stored, nil, "apply", "-f", "-", "--server", url)

	// The unchanged clusters must not affect the output of a dry run.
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
	compare("a removed client rule", changed, 1)
	compare("a service in a new group", stored+group("test")+service("test", "GET /a"), 1)

	got := run(strings.NewReplacer("kind: Cluster", "kind: Group", "spec: {}", "spec: {namespace: default}").Replace(filler.String())+widened, rollout)
	got.Stderr = varying.ReplaceAllString(got.Stderr, "")
	want := result{cli.ExitRefused, "", "meshwright: 409 Conflict: a rollout can change at most 2000 objects, and this write changes 2001: change fewer objects at a time, or apply them without a rollout\n"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("a rollout that adds many groups (-want +got):\n%s", diff)
	}

	for _, want := range []string{"started   rollout 2\n", "running   rollout 2\nunchanged 2004 objects\n"} {
		if got := run(filler.String()+widened, rollout); got.Code != 0 || !strings.HasSuffix(got.Stdout, want) {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
	compare("a revert of the rollout", stored, 1)
}

// TestLargeFolderIsAtomic applies 1,000 services with a mistake in the last file. Nothing may be stored.
func TestLargeFolderIsAtomic(t *testing.T) {
	env := cli.Environment{"MESHWRIGHT_SERVER": newClient(t, mustStart(t)).URL()}
	const service = "---\n{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: %s}, spec: {labels: {app: %[1]s}, port: %d, targetPort: any, protocol: HTTP, clients: [{name: c, allow: [GET /]}]}}\n"
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "group.yaml"), shortGroup)
	for i := range 10 {
		var text strings.Builder
		for j := range 100 {
			fmt.Fprintf(&text, service, fmt.Sprint("s", 100*i+j), 80)
		}
		testfile.Write(t, filepath.Join(dir, fmt.Sprintf("services-%d.yaml", i)), text.String())
	}

	// The first mistake is found in the document itself, and the second only while the operations are applied.
	last := filepath.Join(dir, "z.yaml")
	for _, mistake := range []struct{ text, want string }{
		{
			fmt.Sprintf(service, "last", 70000),
			"422 Unprocessable Entity: the documents are invalid\n  " + last + ":2 (document 1): spec.port: must be from 1 to 65535, but is 70000\n",
		},
		{
			"{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: twin}, spec: {labels: {app: twin}, serviceName: s0, port: 81, targetPort: any}}",
			"409 Conflict: service default/default/s0: the object conflicts with another intent\n  " + filepath.Join(dir, "services-0.yaml") +
				`:2 (document 1): spec.serviceName: host "s0.default.mesh.internal" is claimed by service default/default/twin: ` +
				"choose another globalName, or add the port to that intent's ports (the default is the object's name)\n",
		},
	} {
		testfile.Write(t, last, mistake.text)
		checkLine(t, env, "apply -f "+dir, cli.ExitRefused, mistake.want)
		checkLine(t, env, "export", cli.ExitOK, "")
	}

	testfile.Write(t, last, fmt.Sprintf(service, "last", 80))
	if got, want := strings.Count(mustRun(t, "", env, "apply", "-f", dir), "created "), 1+1001; got != want {
		t.Errorf("the corrected folder creates %d objects, want %d", got, want)
	}
}
