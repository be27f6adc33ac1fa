package document_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

const (
	plainGroup     = "/v2/projects/shop/groups/prod"
	qualifiedGroup = "/v2/projects/shop/groups/store~v1~prod"
)

func TestName(t *testing.T) {
	for path, want := range map[intent.Path]string{
		plainGroup:                                             "group shop/prod",
		qualifiedGroup:                                         "group shop/store~v1~prod",
		plainGroup + "/traffic-groups/default":                 "trafficgroup shop/prod/default",
		plainGroup + "/services/catalog":                       "service shop/prod/catalog",
		plainGroup + "/services/web~catalog":                   "service shop/prod/web~catalog",
		qualifiedGroup + "/external-services/pay":              "externalservice shop/store~v1~prod/pay",
		qualifiedGroup + "/services/web~catalog/routes/canary": "route shop/store~v1~prod/web~catalog/canary",
		plainGroup + "/services/catalog/clients/frontend":      "client shop/prod/catalog/frontend",
		"/v2/cluster-providers/edge/clusters/shop-1":           "cluster shop-1",
		"/v2/cluster-providers/acme/clusters/shop-1":           "cluster acme/shop-1",
		"/v2/rollouts/7":                                       "rollout 7",
		"/v2/agent-ca":                                         "agentca",
		"/v2/leases/x":                                         "/v2/leases/x",
	} {
		if got := document.Name(path); got != want {
			t.Errorf("Name(%s) = %q, want %q", path, got, want)
		}
	}
}

// TestNamesLeadBack substitutes each default name, and qualified names, for each name in each kind's path. The printed name must
// resolve to the original path, and no other spelling may resolve to a different path.
func TestNamesLeadBack(t *testing.T) {
	var check func(kind intent.Kind, template string)
	check = func(kind intent.Kind, template string) {
		if before, rest, ok := strings.Cut(template, "{"); ok {
			_, after, _ := strings.Cut(rest, "}")
			for _, name := range []string{"default", "v1", "edge", "web~edge", "store~v1~edge"} {
				if intent.Path(before+name).Kind().CheckName(name) == "" {
					check(kind, before+name+after)
				}
			}
			return
		}
		want := intent.Path(template)
		word, full, _ := strings.Cut(document.Name(want), " ")
		if noun, err := document.ParseNoun(word); err != nil || noun.Kind != kind {
			t.Fatalf("ParseNoun(%q) = %v, %v", word, noun, err)
		}
		for _, name := range append(document.Spellings(want), full) {
			r := document.Reference{Kind: kind, Name: name}
			if got, err := r.Path(); err != nil || got != want && (got != "" || name == full || !r.Matches(want)) {
				t.Fatalf("%s leads to %q, %v; want %s", r, got, err, want)
			}
		}
	}
	for _, kind := range intent.AllKinds {
		check(kind, kind.Template())
	}
}

func TestFindSimilar(t *testing.T) {
	known := []string{"cart", "catalog", "shop-1", "shop-2"}
	for name, want := range map[string][]string{
		"catalgo": {"catalog"}, "catlog": {"catalog"}, "crat": {"cart"}, "shop-3": {"shop-1", "shop-2"}, "shop-1": {"shop-1"}, "pay": nil, "": nil,
	} {
		if got := document.FindSimilar(name, known); !slices.Equal(got, want) {
			t.Errorf("FindSimilar(%q) = %q, want %q", name, got, want)
		}
	}
}

func FuzzReference(f *testing.F) {
	f.Add("client", "shop/store~v1~prod/web~catalog/frontend")
	f.Add("service", "shop/default~v1~prod/catalog")
	f.Add("cluster", "a~b")
	f.Add("Role-Bindings", "../x")
	f.Fuzz(func(t *testing.T, word, name string) {
		noun, err := document.ParseNoun(word)
		if err != nil {
			return
		}
		if p, _ := (document.Reference{Kind: noun.Kind, Name: name}).Path(); p != "" {
			if parsed, kind, err := intent.ParsePath(string(p)); parsed != p || kind != noun.Kind {
				t.Errorf("%s %s leads to %s: %v", word, name, p, err)
			}
		}
	})
}
