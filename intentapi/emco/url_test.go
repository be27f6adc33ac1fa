package emco

import (
	"errors"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	groupURL   = "/v2/projects/shop/composite-apps/store/v2/deployment-intent-groups/prod"
	serviceURL = groupURL + "/traffic-group-intents/web/inbound-intents/cart"
	groupKey   = "/v2/projects/shop/groups/store~v2~prod"
	serviceKey = groupKey + "/services/web~cart"

	plainGroupURL = "/v2/projects/shop/composite-apps/default/v1/deployment-intent-groups/prod"
)

// urls maps canonical URLs to their paths.
var urls = map[string]intent.Path{
	groupURL:                                groupKey,
	groupURL + "/traffic-group-intents/web": groupKey + "/traffic-groups/web",
	groupURL + "/traffic-group-intents/web/outbound-intents/pay": groupKey + "/external-services/web~pay",
	groupURL + "/traffic-group-intents/web/istio-resources/logs": groupKey + "/istio-resources/web~logs",
	serviceURL:                   serviceKey,
	serviceURL + "/clients/till": serviceKey + "/clients/till",
	serviceURL + "/clients/till/access-points/read": serviceKey + "/clients/till/rules/read",
	serviceURL + "/routing-rules/slow":              serviceKey + "/routes/slow",

	// Only the whole default qualifier is omitted.
	plainGroupURL: "/v2/projects/shop/groups/prod",
	plainGroupURL + "/traffic-group-intents/default":                                   "/v2/projects/shop/groups/prod/traffic-groups/default",
	plainGroupURL + "/traffic-group-intents/default/inbound-intents/cart/clients/till": "/v2/projects/shop/groups/prod/services/cart/clients/till",
	"/v2/projects/shop/composite-apps/default/v2/deployment-intent-groups/prod":        "/v2/projects/shop/groups/default~v2~prod",
	"/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod":          "/v2/projects/shop/groups/store~v1~prod",

	// Names may look like collections or their aliases.
	"/v2/projects/security/composite-apps/groups/services/deployment-intent-groups/traffic-group-intent": "/v2/projects/security/groups/groups~services~traffic-group-intent",

	"/v2/projects/shop":                          "/v2/projects/shop",
	"/v2/projects/shop/logical-clouds/lc":        "/v2/projects/shop/logical-clouds/lc",
	"/v2/cluster-providers/acme/clusters/edge-1": "/v2/cluster-providers/acme/clusters/edge-1",
	"/v2/agent-ca":                               "/v2/agent-ca",
}

func TestParseURL(t *testing.T) {
	for url, want := range urls {
		if got := URLOf(want); got != url {
			t.Errorf("URLOf(%s) = %s, want %s", want, got, url)
		}
		aliased := strings.NewReplacer("traffic-group-intents", "traffic-group-intent", "access-points", "security").Replace(url)
		for _, spelling := range []string{url, url + "/", url[1:], aliased} {
			if got, err := ParseURL(spelling); got != want || err != nil || KindOf(spelling) != want.Kind() {
				t.Errorf("ParseURL(%s) = %s, %v and the kind is %q; want %s", spelling, got, err, KindOf(spelling), want)
			}
		}
	}
}

func TestParseInvalidURL(t *testing.T) {
	const notAPath = "is not an object path"
	for url, want := range map[string]string{
		"":                                       notAPath,
		"/v2/nothing":                            notAPath,
		groupKey:                                 notAPath,
		serviceURL + "/clients":                  notAPath,
		serviceURL + "/routes/slow":              notAPath,
		serviceURL + "/clients/-":                "path segment {client}",
		strings.Replace(groupURL, "shop", "", 1): "path segment {project}",
		strings.Replace(groupURL, "store", "..", 1): "path segment {compositeApp}",

		// A tilde would give an object a second URL.
		strings.Replace(plainGroupURL, "prod", "store~v2~prod", 1):           "path segment {group}",
		groupURL + "/traffic-group-intents/default/inbound-intents/web~cart": "path segment {inbound}",
	} {
		p, err := ParseURL(url)
		if rejection, ok := errors.AsType[*intent.Error](err); !ok || rejection.Kind != intent.Malformed || !strings.Contains(rejection.Detail, want) {
			t.Errorf("ParseURL(%s) = %s, %v; want an error with %q", url, p, err, want)
		}
	}
}

// FuzzParseURL checks that each accepted URL has a valid path, and that URLOf returns the URL's canonical form.
func FuzzParseURL(f *testing.F) {
	for url := range urls {
		f.Add(url)
	}
	f.Fuzz(func(t *testing.T, url string) {
		p, err := ParseURL(url)
		if err != nil {
			return
		}
		if _, _, err := intent.ParsePath(string(p)); err != nil {
			t.Fatalf("%q became %q: %v", url, p, err)
		}
		url = "/" + strings.Trim(url, "/")
		if got := URLOf(p); got != url && got != CanonicalURL(url) {
			t.Fatalf("%q became %q, whose URL is %q", url, p, got)
		}
	})
}

// FuzzCanonicalURL checks that only aliases are replaced, and that a single pass replaces all of them.
func FuzzCanonicalURL(f *testing.F) {
	f.Add("/v2/projects/a/composite-apps/b/c/deployment-intent-groups/d/traffic-group-intent/e/inbound-intents/f/clients/g/security/h")
	f.Fuzz(func(t *testing.T, path string) {
		canonical := CanonicalURL(path)
		if canonical == "" {
			return
		}
		if strings.Count(canonical, "/") != strings.Count(path, "/") || CanonicalURL(canonical) != "" {
			t.Fatalf("%q became %q", path, canonical)
		}
	})
}
