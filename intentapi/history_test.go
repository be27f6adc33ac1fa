package intentapi_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/intent"
)

// clusterBody returns the body of edge-1 in a network.
func clusterBody(network string) string {
	return `{"metadata":{"name":"edge-1"},"spec":{"network":"` + network + `"}}`
}

// as writes to the store without the REST API, in the name of any identity.
func (s *server) as(by string, ops ...intent.Op) {
	s.t.Helper()
	if _, err := s.store.Propose(s.t.Context(), intent.Command{Kind: intent.Transact, By: by, At: time.Now(), Ops: ops}); err != nil {
		s.t.Fatal(err)
	}
}

func TestHistory(t *testing.T) {
	s := start(t, at("2026-01-02T03:04:05Z"))
	s.must(404, "GET", edge1+"/history", "")
	s.must(201, "POST", clustersPath, clusterBody("n1"))
	s.must(200, "PUT", edge1, clusterBody("n2"))
	s.must(204, "DELETE", edge1, "")
	version := func(revision, generation, network string) string {
		return `{"metadata":{"name":"edge-1","resourceVersion":"` + revision + `","generation":` + generation + `,"createdAt":"2026-01-02T03:04:05Z","updatedAt":"2026-01-02T03:04:05Z"},
			"spec":{"network":"` + network + `","trustDomain":"cluster.local","clusterDomain":"cluster.local","delivery":"both"}}`
	}
	edit := func(revision, effect, rest string) string {
		return `{"revision":` + revision + `,"at":"2026-01-02T03:04:05Z","path":"` + edge1 + `","effect":"` + effect + `",` + rest + `}`
	}
	first, second := version("1", "1", "n1"), version("2", "2", "n2")
	want := []string{
		edit("3", "deleted", `"before":`+second),
		edit("2", "replaced", `"before":`+first+`,"after":`+second),
		edit("1", "created", `"after":`+first),
	}
	diff(t, "history of a deleted object", parse(t, "["+strings.Join(want, ",")+"]"), s.must(200, "GET", edge1+"/history", "").decoded(t))
	diff(t, "pages", parse(t, "[["+want[0]+"],["+want[1]+"],["+want[2]+"]]"), s.pages(edge1+"/history?limit=1"))
	s.must(400, "GET", edge1+"/history?continue=eA", "")
	s.must(400, "GET", edge1+"/history?limit=0", "")
}

// pages follows the links from page to page.
func (s *server) pages(next string) any {
	s.t.Helper()
	pages := []any{}
	for next != "" {
		r := s.must(200, "GET", next, "")
		pages = append(pages, r.decoded(s.t))
		next, _, _ = strings.Cut(strings.TrimPrefix(r.header.Get("Link"), "<"), ">")
	}
	return pages
}

func TestAudit(t *testing.T) {
	s := start(t)
	s.fleet() // revisions 1 to 7
	s.as("ann", intent.Op{Method: intent.Delete, Path: accessPath})
	s.as("bob", intent.Op{Method: intent.Delete, Path: clientPath}, intent.Op{Method: intent.Delete, Path: inboundPath})
	for query, want := range map[string]string{
		"?limit=1":                      "deleted basket",
		"?by=ann":                       "deleted read",
		"?by=":                          "created read, created web, created basket, created traffic, created production, created edge-2, created edge-1",
		"?by=eve":                       "",
		"?sinceRevision=7":              "deleted basket, deleted web, deleted read",
		"?sinceRevision=9":              "",
		"?path=" + clustersPath:         "created edge-2, created edge-1",
		"?path=" + edge1:                "created edge-1",
		"?path=" + clustersPath[1:]:     "",
		"?path=" + edge1[:len(edge1)-1]: "",
		"?path=" + strings.Replace(tgPath, "intents/traffic", "intent/traffic", 1) + "/&by=bob": "deleted basket, deleted web",
	} {
		var got []string
		for _, e := range s.must(200, "GET", "/v2/audit"+query, "").decoded(t).([]any) {
			edit := e.(map[string]any)
			got = append(got, edit["effect"].(string)+" "+intent.Path(edit["path"].(string)).Name())
		}
		diff(t, query, want, strings.Join(got, ", "))
	}
	whole := s.must(200, "GET", "/v2/audit", "").decoded(t).([]any)
	var joined []any
	for _, page := range s.pages("/v2/audit?limit=4").([]any) { // the first ends within revision 9's transaction and the next
		joined = append(joined, page.([]any)...)
	}
	diff(t, "pages together", any(whole), any(joined))
	s.must(400, "GET", "/v2/audit?sinceRevision=x", "")
}

func TestRollback(t *testing.T) {
	s := start(t)
	s.must(201, "POST", clustersPath, clusterBody("n1"))
	s.must(200, "PUT", edge1, clusterBody("n2"))
	rollback, first := edge1+"/rollback", `{"resourceVersion":"1"}`
	network := func(r reply) any {
		return r.decoded(t).(map[string]any)["spec"].(map[string]any)["network"]
	}

	s.must(200, "POST", rollback+"?dryRun=true", first)
	s.must(412, "POST", rollback, first, `If-Match: "1"`)
	diff(t, "nothing yet", "n2", network(s.must(200, "GET", edge1, "")))
	back := s.must(200, "POST", rollback, first, `If-Match: "2"`, "Idempotency-Key: k")
	diff(t, "rolled back", []any{"n1", `"3"`}, []any{network(back), back.header.Get("ETag")})
	s.must(200, "PUT", edge1, clusterBody("n3"))
	again := s.must(200, "POST", rollback, first, `If-Match: "2"`, "Idempotency-Key: k")
	diff(t, "a repetition changes nothing", []any{"n3", intent.Revision(4)}, []any{network(again), s.store.Set().Revision()})

	s.must(204, "DELETE", edge1, "")
	risen := s.must(201, "POST", rollback, `{"resourceVersion":"4"}`)
	diff(t, "back from the dead", []any{"n3", edge1}, []any{network(risen), risen.header.Get("Location")})

	diff(t, "unknown version", parse(t, `{"type":"urn:meshwright:problem:not-found","title":"Not Found","status":404,
		"detail":"version \"5\" of the cluster does not exist, or is no longer kept: see the object's history for its versions"}`),
		s.must(404, "POST", rollback, `{"resourceVersion":"5"}`).problem(t))
	diff(t, "shape", problemJSON(t, 400, shapeDetail, "/resourceVersion", "is missing", "/version", "is not a known field"),
		s.must(400, "POST", rollback, `{"version":1}`).problem(t))
}

// TestRollbackValidatesAgain rolls back to versions that have become invalid since: by
// a new rule, or because of other objects.
func TestRollbackValidatesAgain(t *testing.T) {
	s := start(t)
	s.fleet()
	old := *s.store.Set().Get(inboundPath)
	spec := *old.Spec.(*intent.InboundSpec)
	spec.Port = 0 // as if an earlier release had accepted it
	old.Spec = &spec
	s.as("", intent.Op{Method: intent.Put, Path: inboundPath, Object: &old})
	s.must(200, "PUT", inboundPath, strings.Replace(inboundBody, `"port"`, `"globalName":"basket.example","port"`, 1))
	diff(t, "illegal by now", problemJSON(t, 422, `version 8 can't be written again: the inbound intent is invalid`,
		"/resourceVersion", "/spec/port: must be from 1 to 65535, is 0"),
		s.must(422, "POST", inboundPath+"/rollback", `{"resourceVersion":"8"}`).problem(t))

	s.must(201, "POST", inboundsPath, `{"metadata":{"name":"cart"},"spec":{"app":"basket","appLabel":"app=cart","serviceName":"cart","globalName":"basket.shop.global","port":8080,"protocol":"HTTP"}}`)
	diff(t, "taken by now", problemJSON(t, 409, `version 5 can't be written again: it conflicts with another intent`,
		"/resourceVersion", `/spec/serviceName: host "basket.shop.global" is claimed by `+inboundsPath+`/cart: choose another globalName, or add the port to that intent's ports`),
		s.must(409, "POST", inboundPath+"/rollback", `{"resourceVersion":"5"}`).problem(t))
}

// TestRollbackKeepsPrivateKey checks that the history shows no private key, and that a
// rollback restores the key.
func TestRollbackKeepsPrivateKey(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "PUT", edge1, `{"metadata":{"name":"edge-1"},"spec":{"gateways":[{"name":"ingressgateway","role":"ingress","addresses":["203.0.113.1"]}]}}`)
	cert1, key1, secret1 := keyPair(t, 1)
	cert2, key2, secret2 := keyPair(t, 2)
	for _, certs := range []string{cert1 + `","servicePrivateKey":"` + key1, cert2 + `","servicePrivateKey":"` + key2} {
		s.must(200, "PUT", inboundPath, strings.Replace(inboundBody, `"protocol":"HTTP"`,
			`"protocol":"HTTP","externalSupport":true,"externalName":"basket.example","external":{"externalCerts":{"serviceCertificate":"`+certs+`"}}`, 1))
	}
	answers := []string{
		s.must(200, "GET", inboundPath+"/history", "").body,
		s.must(200, "POST", inboundPath+"/rollback?dryRun=true", `{"resourceVersion":"9"}`).body,
		s.must(200, "POST", inboundPath+"/rollback", `{"resourceVersion":"9"}`).body,
		s.must(200, "GET", inboundPath+"/history", "").body,
	}
	for _, a := range answers {
		if strings.Contains(a, secret1) || strings.Contains(a, secret2) || !strings.Contains(a, "sha256:") {
			t.Errorf("a response has a key, or no fingerprint: %s", a)
		}
	}
	diff(t, "the key", key1, s.store.Set().Get(inboundPath).Spec.(*intent.InboundSpec).External.ExternalCerts.ServicePrivateKey)
}

// TestAuditNamesCallers checks that the audit names the caller of a change, and shows
// the change only to callers that may read the object.
func TestAuditNamesCallers(t *testing.T) {
	s, issuer := startWithAccess(t)
	s.withToken(issuer.Token("editor")).must(204, "DELETE", accessPath, "")
	query := "/v2/audit?by=" + url.QueryEscape(issuer.URL+"#editor")
	for caller, want := range map[string]int{"admin": 1, "viewer": 1, "viewer-elsewhere": 0} {
		edits := s.withToken(issuer.Token(caller)).must(200, "GET", query, "").decoded(t).([]any)
		diff(t, "edits that "+caller+" sees", want, len(edits))
	}
	past := s.withToken(issuer.Token("viewer")).must(200, "GET", accessPath+"/history", "").decoded(t).([]any)
	diff(t, "who deleted it", any(issuer.URL+"#editor"), past[0].(map[string]any)["by"])
}

// TestBundleRevisions remembers the bundle of edge-1 after each write, and then asks for all of
// them again. A service that is deleted and comes back has another address.
func TestBundleRevisions(t *testing.T) {
	s := start(t)
	bundles := map[string]reply{}
	changed := []string{}
	remember := func() {
		revision := s.store.Set().Revision().String()
		r := s.must(200, "GET", edge1+"/bundle", "")
		if last := bundles[""]; last.header == nil || last.header.Get("ETag") != r.header.Get("ETag") {
			changed = append([]string{revision}, changed...)
		}
		bundles[revision], bundles[""] = r, r
	}
	s.must(201, "POST", clustersPath, `{"metadata":{"name":"edge-0"}}`)
	s.must(201, "POST", clustersPath, clusterBody("n1"))
	remember()
	for _, write := range [][3]string{
		{"POST", clustersPath, `{"metadata":{"name":"edge-3"}}`},
		{"POST", "/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups", `{"metadata":{"name":"production"},"spec":{"namespace":"shop","placements":[{"app":"basket","clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]}]}}`},
		{"POST", groupPath + "/traffic-group-intents", `{"metadata":{"name":"traffic"}}`},
		{"POST", inboundsPath, inboundBody},
		{"PUT", inboundPath, strings.Replace(inboundBody, "8080", "8081", 1)},
		{"PUT", clustersPath + "/edge-3", `{"metadata":{"name":"edge-3"},"spec":{"network":"n3"}}`},
		{"DELETE", inboundPath, ""},
		{"POST", inboundsPath, inboundBody},
		{"DELETE", groupPath + "?cascade=true", ""},
	} {
		if r := s.do(write[0], write[1], write[2]); r.status >= 300 {
			t.Fatalf("%v: %d %s", write, r.status, r.body)
		}
		remember()
	}
	delete(bundles, "")
	for revision, want := range bundles {
		got := s.must(200, "GET", edge1+"/bundle?revision="+revision, "")
		diff(t, "bundle of revision "+revision, want.body, got.body)
		diff(t, "ETag", want.header.Get("ETag"), got.header.Get("ETag"))
		diff(t, "revision", revision, got.header.Get("Meshwright-Revision"))
		s.must(304, "GET", edge1+"/bundle?revision="+revision, "", "If-None-Match: "+want.header.Get("ETag"))
	}

	listed := s.must(200, "GET", edge1+"/bundle/revisions", "").decoded(t).([]any)
	revisions := []string{}
	for _, item := range listed {
		entry := item.(map[string]any)
		revision := fmt.Sprint(entry["revision"])
		revisions = append(revisions, revision)
		diff(t, "hash", strings.Trim(bundles[revision].header.Get("ETag"), `"`), entry["hash"])
		diff(t, "objects", fmt.Sprint(len(kinds(t, bundles[revision]))), fmt.Sprint(entry["objects"]))
	}
	diff(t, "revisions", changed, revisions)
	paged := []any{}
	for _, page := range s.pages(edge1 + "/bundle/revisions?limit=1").([]any) {
		paged = append(paged, page.([]any)...)
	}
	diff(t, "pages", listed, paged)
	diff(t, "only Namespaces", 3, len(s.must(200, "GET", edge1+"/bundle/revisions?kinds=Namespace", "").decoded(t).([]any)))

	diff(t, "before the cluster", parse(t, `{"type":"urn:meshwright:problem:compacted","title":"Gone","status":410,"detail":"the bundle of cluster acme/edge-1 is known from revision 2 on",
		"errors":[{"field":"?revision","message":"must be at least 2"}]}`), s.must(410, "GET", edge1+"/bundle?revision=1", "").problem(t))
	s.must(404, "GET", edge1+"/bundle?revision=1000", "")
	s.must(400, "GET", edge1+"/bundle?revision=last", "")
	s.must(400, "GET", edge1+"/bundle?revision=3&watch=true", "")
	s.must(400, "GET", edge1+"/bundle/revisions?continue=eA", "")
	s.must(404, "GET", clustersPath+"/nowhere/bundle/revisions", "")
}
