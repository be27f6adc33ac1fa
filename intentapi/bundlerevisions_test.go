package intentapi_test

import (
	"fmt"
	"strings"
	"testing"
)

// TestBundleRevisions records edge-1's bundle after each write, and then requests each of those revisions
// again. A service that is deleted and recreated has a different address.
func TestBundleRevisions(t *testing.T) {
	s := start(t)
	bundles := map[string]reply{}
	changed := []string{}
	remember := func() {
		revision := s.store.State().Revision().String()
		r := s.must(200, "GET", edge1URL+"/bundle", "")
		if last := bundles[""]; last.header == nil || last.header.Get("ETag") != r.header.Get("ETag") {
			changed = append([]string{revision}, changed...)
		}
		bundles[revision], bundles[""] = r, r
	}
	s.must(201, "PUT", acmePrefix+"edge-0", emptySpec)
	s.must(201, "PUT", edge1URL, clusterBody("n1"))
	remember()
	for _, write := range [][3]string{
		{"PUT", acmePrefix + "edge-3", emptySpec},
		{"PUT", "/v2/projects/shop/groups/production", `{"spec":{"namespace":"shop","placements":[{"apps":["basket"],"clusters":["acme/edge-1"]}]}}`},
		{"PUT", servicePath, serviceBody},
		{"PATCH", servicePath, changedServiceBody},
		{"PUT", acmePrefix + "edge-3", `{"spec":{"network":"n3"}}`},
		{"DELETE", servicePath, ""},
		{"PUT", servicePath, serviceBody},
		{"DELETE", groupPath + "?cascade=true", ""},
	} {
		if r := s.do(write[0], write[1], write[2]); r.status >= 300 {
			t.Fatalf("%v: %d %s", write, r.status, r.body)
		}
		remember()
	}
	delete(bundles, "")
	const earlier = edge1URL + "/bundle?project=*&revision="
	for revision, want := range bundles {
		got := s.must(200, "GET", earlier+revision, "")
		diff(t, "objects of revision "+revision, want.member(t, "items"), got.member(t, "objects"))
		s.must(400, "GET", edge1URL+"/bundle?revision="+revision, "")
	}

	listed := s.must(200, "GET", edge1URL+"/bundle/revisions", "").items(t)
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
	for _, page := range s.itemPages(edge1URL + "/bundle/revisions?limit=1").([]any) {
		paged = append(paged, page.([]any)...)
	}
	diff(t, "pages", listed, paged)
	diff(t, "only Namespaces", 3, len(s.must(200, "GET", edge1URL+"/bundle/revisions?kinds=Namespace", "").items(t)))

	diff(t, "before the cluster", parse(t, `{"type":"urn:meshwright:problem:compacted","title":"Gone","status":410,"detail":"the bundle of cluster acme/edge-1 is available only from revision 2 onward",
		"errors":[{"field":"?revision","message":"must be at least 2"}]}`), s.must(410, "GET", earlier+"1", "").problem(t))
	s.must(404, "GET", earlier+"1000", "")
	s.must(400, "GET", earlier+"last", "")
	s.must(400, "GET", earlier+"3&watch=true", "")
	s.must(400, "GET", edge1URL+"/bundle/revisions?continue=eA", "")
	s.must(404, "GET", "/v2/clusters/acme~nowhere/bundle/revisions", "")
}
