package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
)

// TestExportAccess checks that callers export only objects that they may read, and that only admins may export
// sealed keys or set an object's state.
func TestExportAccess(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, editor := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere"))
	root.must(201, "POST", bankGroups, group("production", "bank"))
	paths := func(caller *server, query string) string {
		var out []string
		for _, d := range caller.must(200, "GET", "/v2/export"+query, "").member(t, "items").([]any) {
			out = append(out, string(document.PathOf(d.(map[string]any))))
		}
		return strings.Join(out, " ")
	}
	if got := paths(editor, "?path=/v2/projects"); got != bankGroups+"/production" {
		t.Errorf("the editor of project bank exports %s", got)
	}
	if got := paths(root, "?path="+groupPath+"/"); !strings.HasPrefix(got, groupPath+" "+tgPath+" ") {
		t.Errorf("the export of a group has %s", got)
	}
	if got := paths(root, "?labelSelector=none=such"); got != "" {
		t.Errorf("the export of labels that no object has has %s", got)
	}
	const recipient = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"
	editor.must(403, "GET", "/v2/export?sealTo="+recipient, "")
	root.must(200, "GET", "/v2/export?sealTo="+recipient, "")
	root.must(400, "GET", "/v2/export?sealTo=age1", "")

	withState := func(name, state string) string {
		return documentAt(bankGroups+"/"+name, `{"state":`+state+","+group(name, "bank")[1:])
	}
	older := withState("older", `{"createdAt":"2001-02-03T04:05:06Z"}`)
	editor.must(403, "POST", "/v2/apply", older)
	root.must(200, "POST", "/v2/apply", older)
	editor.must(200, "POST", "/v2/apply", older) // the state is ignored now that the object exists
	created := root.must(200, "GET", bankGroups+"/older", "").member(t, "metadata").(map[string]any)["createdAt"]
	if created != "2001-02-03T04:05:06Z" {
		t.Errorf("the group was created at %v", created)
	}
	for state, want := range map[string]string{
		`{"createdAt":"soon"}`: "400 the documents are invalid\nline 1 (document 1): state: contains an invalid time or address",
		`{"created":"soon"}`:   "400 the documents are invalid\nline 1 (document 1): state.created: is not a known field",
		`{"virtualAddresses":{"v4":"10.0.0.1","v6":"fd00::1"}}`: "422 the documents are invalid\nline 1 (document 1): state.virtualAddresses: must be one IPv4 and one IPv6 address, and is valid only for a service or an external service",
	} {
		diff(t, state, want, root.do("POST", "/v2/apply", withState("other", state)).report(t))
	}
}

// TestExportRoundTrip applies an export to the store that it came from, and to an empty store.
func TestExportRoundTrip(t *testing.T) {
	s, other := start(t), start(t)
	s.fleet()
	s.must(201, "PUT", canaryPath, canary)
	revision, exported := s.currentRevision(), s.must(200, "GET", "/v2/export", "")
	s.must(200, "POST", "/v2/apply", exported.body)
	diff(t, "revision", revision, s.currentRevision())

	other.must(200, "POST", "/v2/apply", exported.body)
	diff(t, "the second export", exported.decoded(t), other.must(200, "GET", "/v2/export", "").decoded(t))
	diff(t, "the bundle", bundleItems(t, s), bundleItems(t, other))
}
