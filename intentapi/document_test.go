package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// TestDocumentETag checks that any change to an entry changes its document's ETag.
func TestDocumentETag(t *testing.T) {
	s := start(t)
	s.fleet()
	read := s.must(200, "GET", basketURL, "")
	diff(t, "JSON", parse(t, basketDocument(webEntry)), read.decoded(t))
	diff(t, "YAML", read.decoded(t), parseYAML(t, s.must(200, "GET", basketURL, "", "Accept: application/yaml").body))
	for _, write := range [][3]string{{"PUT", canaryPath, canary}, {"PUT", accessPath, widerRead}, {"DELETE", canaryPath}} {
		s.do(write[0], write[1], write[2])
		s.must(412, "DELETE", basketURL, "", "If-Match: "+read.header.Get("ETag"))
		read = s.must(200, "GET", basketURL, "")
	}
	ifMatch := "If-Match: " + read.header.Get("ETag")
	s.must(400, "POST", "/v2/apply", read.body, ifMatch)
	s.must(409, "DELETE", "/v2/documents/groups/production", "") // its document does not contain the service
	diff(t, "deletion", "deleted "+objectName(servicePath), s.do("DELETE", basketURL, "", ifMatch).report(t))
	s.must(404, "GET", accessPath, "")
}

func TestListDocuments(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("viewer-elsewhere"))
	root.must(200, "POST", "/v2/apply", groupDocuments("bank", "a", "b", "c")+groupDocuments("archive", "a"))
	page := func(names ...string) any {
		items := []any{}
		for _, name := range names {
			items = append(items, parse(t, groupDocuments("bank", name)))
		}
		return map[string]any{"kind": "List", "items": items}
	}
	diff(t, "a tenant", []any{page("a", "b"), page("c")}, bank.pages("/v2/documents/groups?limit=2"))
	diff(t, "one project", []any{page("a", "b", "c")}, root.pages("/v2/documents/groups?project=bank"))
	for _, query := range []string{"groups?labelSelector=none", "groups?project=shop", "services", "rolebindings"} {
		diff(t, query, []any{page()}, bank.pages("/v2/documents/"+query))
	}
}

func TestWatchDocuments(t *testing.T) {
	s, issuer := startWithAccess(t)
	root := s.withToken(issuer.Token("root"))
	watch := "/v2/documents/services?watch=true&sinceRevision=" + s.store.State().Revision().String()
	own, foreign := s.withToken(issuer.Token("viewer")).stream(t.Context(), watch), s.withToken(issuer.Token("viewer-elsewhere")).stream(t.Context(), watch)
	check := func(write reply, want string) {
		t.Helper()
		diff(t, "the event", parse(t, want), parse(t, next(t, own).Data))
		end := event{ID: write.header.Get("Meshwright-Revision")}
		diff(t, "the end of the batch", []event{end, end}, []event{next(t, own), next(t, foreign)})
	}
	name := `"name":"` + objectName(servicePath) + `"`
	check(root.must(200, "PUT", accessPath, strings.Replace(storedRead, "GET", "PUT", 1)), `{"type":"PUT",`+name+`,"document":`+basketDocument(strings.Replace(webEntry, "GET", "PUT", 1))+`}`)
	check(root.must(200, "DELETE", basketURL, ""), `{"type":"DELETE",`+name+`}`)
}

// TestServiceIsOneDocument checks that a write of several entries is one change in each response.
func TestServiceIsOneDocument(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "DELETE", basketURL, "")
	for _, step := range []struct {
		url, document string
		effect        intent.Effect
	}{
		{"/v2/apply?confirm=true", basketDocument(webEntry + `,"till"`), intent.Created},
		{"/v2/apply?confirm=true", basketDocument(`"kiosk",{"name":"till","allow":["GET /a","PUT /b"]}`), intent.Replaced},
		{"/v2/apply?confirm=true", basketDocument(`{"name":"till","allow":["GET /a","PUT /b"]},"kiosk"`), intent.Replaced}, // no entry changes
		{"/v2/delete", basketDocument(""), intent.Deleted},
	} {
		before, events := s.currentRevision(), s.events(t.Context(), "")
		want := []response.ObjectChange{{Path: serviceKey, Effect: step.effect}}
		var preview, compared response.Preview
		parseInto(t, s.must(200, "POST", withParameter(step.url, "dryRun=true"), step.document).body, &preview)
		diff(t, "the preview", want, preview.Objects)
		diff(t, "the results", []string{string(step.effect) + " " + serviceKey}, s.must(200, "POST", step.url, step.document).effects(t))
		parseInto(t, s.must(200, "GET", "/v2/diff?from="+before, "").body, &compared)
		diff(t, "the diff", want, compared.Objects)

		type version struct{ Spec any }
		type change struct {
			Path          intent.Path
			After, Object version
		}
		var written version
		if step.effect != intent.Deleted {
			parseInto(t, step.document, &written)
		}
		var history []change
		parseInto(t, s.must(200, "GET", "/v2/history?sinceRevision="+before, "").body, &history)
		diff(t, "the history", []change{{Path: serviceKey, After: written}}, history)

		var watched change
		first := next(t, events)
		parseInto(t, first.Data, &watched)
		diff(t, "the event", change{Path: serviceKey, Object: written}, watched)
		diff(t, "the ID, which only a transaction's last event has", s.currentRevision(), first.ID)
	}
}
