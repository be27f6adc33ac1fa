package document_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

const (
	shortGroup = "/v2/projects/shop/composite-apps/default/v1/deployment-intent-groups/prod"
	emcoGroup  = "/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod"
)

func TestName(t *testing.T) {
	for path, want := range map[intent.Path]string{
		shortGroup: "group shop/prod",
		emcoGroup:  "group shop/store/v1/prod",
		shortGroup + "/traffic-group-intents/default":                                          "trafficgroup shop/prod/default",
		shortGroup + "/traffic-group-intents/default/inbound-intents/catalog":                  "service shop/prod/catalog",
		shortGroup + "/traffic-group-intents/web/inbound-intents/catalog":                      "service shop/prod/web/catalog",
		emcoGroup + "/traffic-group-intents/default/outbound-intents/pay":                      "externalservice shop/store/v1/prod/pay",
		emcoGroup + "/traffic-group-intents/web/inbound-intents/catalog/routing-rules/canary":  "route shop/store/v1/prod/web/catalog/canary",
		shortGroup + "/traffic-group-intents/default/inbound-intents/catalog/clients/frontend": "client shop/prod/catalog/frontend",
		"/v2/cluster-providers/edge/clusters/shop-1":                                           "cluster shop-1",
		"/v2/cluster-providers/acme/clusters/shop-1":                                           "cluster acme/shop-1",
		"/v2/rollouts/7":      "rollout 7",
		"/v2/agent-authority": "agentauthority",
		"/v2/leases/x":        "/v2/leases/x",
	} {
		if got := document.Name(path); got != want {
			t.Errorf("Name(%s) = %q, want %q", path, got, want)
		}
	}
}

// TestNamesLeadBack substitutes each default name for each name in each kind's path. The printed name must
// resolve to the original path, and no other spelling may resolve to a different path.
func TestNamesLeadBack(t *testing.T) {
	var check func(kind intent.Kind, template string)
	check = func(kind intent.Kind, template string) {
		if before, rest, ok := strings.Cut(template, "{"); ok {
			_, after, _ := strings.Cut(rest, "}")
			for _, name := range []string{"default", "v1", "edge"} {
				check(kind, before+name+after)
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
	f.Add("client", "shop/prod/web/catalog/frontend")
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
