package naming

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
)

const namedGroup = "/v2/projects/shop/groups/store~v1~prod"

// TestObjectName checks the generated names of some example objects.
func TestObjectName(t *testing.T) {
	long := strings.Repeat("Long_name.", 6) + "end"
	var got []string
	for _, n := range []struct {
		path intent.Path
		role Role
	}{
		{namedGroup + "/services/main~reviews", Main},
		{namedGroup + "/services/main~reviews", "gateway"},
		{namedGroup + "/services/main~Reviews_v1.2", Main},
		{namedGroup + "/services/main~reviews/clients/web", "allow"},
		{intent.Path(strings.ReplaceAll(namedGroup+"/services/main~x/clients/web", "shop", long)), "deny"},
	} {
		got = append(got, Object(n.path, n.role))
	}
	want := []string{
		"mw-shop-prod-reviews-vyj4fp42fuahnock",
		"mw-shop-prod-reviews-gateway-3qarnf5bbozjo3va",
		"mw-shop-prod-reviews-v1-2-xximicpo4k5sqtt3",
		"mw-shop-prod-reviews-web-allow-lmmhgpfvfk3eprgp",
		"mw-long-na-prod-x-web-deny-w7c7vuxsy3kww2pv",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("names differ (-want +got):\n%s", diff)
	}
}

// TestObjectNamesAreUnique checks that similar paths produce different names. The paths are built from a few
// words that differ only in case or in characters that are not allowed in names.
func TestObjectNamesAreUnique(t *testing.T) {
	legal := regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)
	word := rapid.SampledFrom([]string{"a", "A", "a-b", "a.b", "a_b", "a-", "b", "allow", "gateway", strings.Repeat("x", 62) + "y", strings.Repeat("x", 62) + "z"})
	roles := rapid.SampledFrom([]Role{Main, "service", "alias", "gateway", "allow", "deny"})
	seen := map[string][2]string{} // shared across all draws
	rapid.Check(t, func(rt *rapid.T) {
		w := rapid.SliceOfN(word, 7, 7).Draw(rt, "words")
		path := "/v2/projects/" + w[0] + "/groups/" + w[1] + "~" + w[2] + "~" + w[3] + "/services/" + w[4] + "~" + w[5]
		if rapid.Bool().Draw(rt, "client") {
			path += "/clients/" + w[6]
		}
		r := roles.Draw(rt, "role")
		name := Object(intent.Path(path), r)
		if !legal.MatchString(name) {
			rt.Fatalf("%q is not a DNS-1123 label", name)
		}
		key := [2]string{path, string(r)}
		if other, ok := seen[name]; ok && other != key {
			rt.Fatalf("%v and %v share the name %s", key, other, name)
		}
		seen[name] = key
	})
}
