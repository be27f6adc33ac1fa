package intentapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

func TestList(t *testing.T) {
	s := start(t)
	for i := range 7 {
		s.must(201, "PUT", fmt.Sprint(clustersPath, "/edge-", 6-i), fmt.Sprintf(`{"metadata":{"labels":{"parity":"p%d","tier":"edge"}},"spec":{}}`, (6-i)%2))
	}
	names := func(r reply) (out []string) {
		for _, o := range r.member(t, "items").([]any) {
			out = append(out, o.(map[string]any)["metadata"].(map[string]any)["name"].(string))
		}
		return out
	}
	diff(t, "all", []string{"edge-0", "edge-1", "edge-2", "edge-3", "edge-4", "edge-5", "edge-6"}, names(s.must(200, "GET", clustersPath, "")))
	for selector, want := range map[string][]string{
		"parity=p1":                          {"edge-1", "edge-3", "edge-5"},
		"parity!=p1,tier":                    {"edge-0", "edge-2", "edge-4", "edge-6"},
		"parity%20in%20(p1),tier=edge":       {"edge-1", "edge-3", "edge-5"},
		"parity%20notin%20(p0,p1)":           nil,
		"!tier":                              nil,
		"tier%20in%20(edge,core),parity==p0": {"edge-0", "edge-2", "edge-4", "edge-6"},
	} {
		diff(t, selector, want, names(s.must(200, "GET", clustersPath+"?labelSelector="+selector, "")))
	}
	var pages [][]string
	for next := clustersPath + "?limit=2&labelSelector=parity=p0"; next != ""; {
		r := s.must(200, "GET", next, "")
		pages = append(pages, names(r))
		link, rel, _ := strings.Cut(r.header.Get("Link"), ">; ")
		if next = strings.TrimPrefix(link, "<"); next != "" && rel != `rel="next"` {
			t.Fatalf("Link %q", r.header.Get("Link"))
		}
	}
	diff(t, "pages", [][]string{{"edge-0", "edge-2"}, {"edge-4", "edge-6"}}, pages)
	for _, query := range []string{"limit=0", "limit=x", "limit=-1", "labelSelector=%3D%3D", "continue=%21", "continue=eA", "limits=2", "limit=1&limit=2", "minRevision=x", "consistency=strong", "dryRun=true"} {
		s.must(400, "GET", clustersPath+"?"+query, "")
	}
}

func TestMaxPage(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.MaxPage = 2 })
	for i := range 3 {
		s.must(201, "PUT", fmt.Sprint(clustersPath, "/edge-", i), emptySpec)
	}
	if got := s.must(200, "GET", clustersPath+"?limit=1000", ""); len(got.member(t, "items").([]any)) != 2 || got.header.Get("Link") == "" {
		t.Errorf("a page over the bound: %s, Link %q", got.body, got.header.Get("Link"))
	}
}
