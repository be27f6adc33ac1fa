package installer

import (
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/kubetest"
)

// marked adds the label and the annotation of a bundle's objects to a manifest, and then replaces pairs of strings.
func marked(manifest string, replacements ...string) string {
	const marks = "metadata: {labels: {app.kubernetes.io/managed-by: meshwright}, annotations: {meshwright.io/intents: service/shop/prod/web}, "
	return strings.NewReplacer(replacements...).Replace(strings.Replace(manifest, "metadata: {", marks, 1))
}

// TestLeftovers starts an installer in a cluster with an object that its bundle lacks.
func TestLeftovers(t *testing.T) {
	old, deleted := policy("mw-old-abcdefghijklmnop", "intern"), []string{"deleted AuthorizationPolicy shop/mw-old-abcdefghijklmnop"}
	stale := func(name string) []string {
		return []string{"failed AuthorizationPolicy shop/" + name + ": " + errStalePolicy.Error()}
	}
	for name, test := range map[string]struct {
		resource, manifest string
		want               []string
	}{
		"from kubectl":          {"authorizationpolicies", marked(old), deleted},
		"from Helm":             {"authorizationpolicies", marked(old, "by: meshwright", "by: Helm"), deleted},
		"of another kind":       {"serviceentries", marked(old, "AuthorizationPolicy", "ServiceEntry"), []string{"deleted ServiceEntry shop/mw-old-abcdefghijklmnop"}},
		"of an unknown project": {"authorizationpolicies", marked(old, "service/shop", "service/bank"), stale("mw-old-abcdefghijklmnop")},
		"a user's copy":         {"authorizationpolicies", marked(policy("mw-old-abcdefghijklmnop-copy", "intern")), stale("mw-old-abcdefghijklmnop-copy")},
		"without marks":         {"authorizationpolicies", old, nil},
		"without annotation":    {"authorizationpolicies", marked(old, "meshwright.io/intents", "other"), nil},
		"an imported original":  {"authorizationpolicies", marked(policy("own", "intern")), stale("own")},
		"an imported DENY":      {"authorizationpolicies", marked(policy("own", "intern"), "spec: {", "spec: {action: DENY, "), stale("own")},
		"an imported route":     {"virtualservices", marked(policy("own", "intern"), "AuthorizationPolicy", "VirtualService"), nil},
		"an imported TLS mode":  {"peerauthentications", marked(policy("own", "intern"), "AuthorizationPolicy", "PeerAuthentication"), []string{"failed PeerAuthentication shop/own: " + errStalePolicy.Error()}},
		"in another ApplySet":   {"authorizationpolicies", marked(old, "labels: {", "labels: {"+partOfLabel+": other, "), stale("mw-old-abcdefghijklmnop")},
		"of another installer":  {"authorizationpolicies", marked(old, "labels: {", "labels: {"+appliedByLabel+": other, "+partOfLabel+": other, "), stale("mw-old-abcdefghijklmnop")},
		"a waypoint's Service":  {"services", marked(service("mw-waypoint-abcdefghijklmnop", 80), "labels:", "ownerReferences: [{kind: Gateway, name: w}], labels:"), nil},
		"an app's Service":      {"services", marked(service("mw-app", 80)), nil},
		"a Namespace":           {"namespaces", marked(shopNamespace, "name: shop", "name: mw-shop-abcdefghijklmnop"), nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, marked(shopNamespace))
			o := r.parse(test.manifest)
			r.Set(test.resource+"/"+o.GetName(), o)
			r.restart()
			r.expect("the first round", test.want...)
			if isGone, want := r.Get(test.resource+"/"+o.GetName()) == nil, test.want != nil && strings.HasPrefix(test.want[0], "deleted"); isGone != want {
				t.Errorf("the object is gone: %t, want %t", isGone, want)
			}
		})
	}
}

func TestAdoptedObjectIsPruned(t *testing.T) {
	r, generated, imported := newRig(t, marked(shopNamespace)), marked(policy("mw-web-abcdefghijklmnop", "till")), marked(policy("own", "till"))
	r.Set("authorizationpolicies/mw-web-abcdefghijklmnop", r.parse(generated))
	r.Set("authorizationpolicies/own", r.parse(imported))
	r.setBundle(marked(shopNamespace), generated, imported)
	r.expect("in the bundle", "updated AuthorizationPolicy shop/mw-web-abcdefghijklmnop", "updated AuthorizationPolicy shop/own")
	r.setBundle(marked(shopNamespace))
	r.expect("afterward", "deleted AuthorizationPolicy shop/mw-web-abcdefghijklmnop", "released AuthorizationPolicy shop/own")
}

func TestLeftoverStaysWithoutReplacement(t *testing.T) {
	r := newRig(t)
	r.Set("authorizationpolicies/mw-old-abcdefghijklmnop", r.parse(marked(policy("mw-old-abcdefghijklmnop", "till"))))
	r.expect("with an empty hub", "failed AuthorizationPolicy shop/mw-old-abcdefghijklmnop: "+errStalePolicy.Error())

	r.setBundle(marked(shopNamespace), marked(policy("mw-new", "till")))
	r.SetFaults(kubetest.Fault{Method: http.MethodPatch, URL: "/authorizationpolicies/", Err: kubetest.Status(403, "forbidden")})
	r.expect("after a refusal", "failed AuthorizationPolicy shop/mw-new: forbidden",
		"failed AuthorizationPolicy shop/mw-old-abcdefghijklmnop: the object is no longer in the bundle, but is kept until any replacements have been applied", "created Namespace shop")
	r.SetFaults()
	r.expect("in the end", "created AuthorizationPolicy shop/mw-new", "deleted AuthorizationPolicy shop/mw-old-abcdefghijklmnop")
}
