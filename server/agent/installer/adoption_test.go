package installer

import (
	"strings"
	"testing"
)

// marked adds the label and the annotation of a bundle's objects to a manifest, and then replaces pairs of strings.
func marked(manifest string, replacements ...string) string {
	const marks = "metadata: {labels: {app.kubernetes.io/managed-by: meshwright}, annotations: {meshwright.io/intents: service/shop/prod/web}, "
	return strings.NewReplacer(replacements...).Replace(strings.Replace(manifest, "metadata: {", marks, 1))
}

// TestLeftovers starts an installer in a cluster with an object that its bundle lacks.
func TestLeftovers(t *testing.T) {
	const ofAgent = "annotations: {" + agentAnnotation + ": edge/shop, "
	old := policy("mw-old-abcdefghijklmnop", "intern")
	filter := marked(old, "AuthorizationPolicy", "EnvoyFilter")
	stale := func(name string) []string {
		return []string{"failed AuthorizationPolicy shop/" + name + ": " + errStalePolicy.Error()}
	}
	for name, test := range map[string]struct {
		resource, manifest string
		want               []string
	}{
		"from kubectl":          {"authorizationpolicies", marked(old), stale("mw-old-abcdefghijklmnop")},
		"from Helm":             {"authorizationpolicies", marked(old, "by: meshwright", "by: Helm"), stale("mw-old-abcdefghijklmnop")},
		"of another kind":       {"serviceentries", marked(old, "AuthorizationPolicy", "ServiceEntry"), []string{"deleted ServiceEntry shop/mw-old-abcdefghijklmnop"}},
		"of an unknown project": {"serviceentries", marked(old, "AuthorizationPolicy", "ServiceEntry", "service/shop", "service/bank"), nil},
		"an ordinary filter":    {"envoyfilters", filter, []string{"deleted EnvoyFilter shop/mw-old-abcdefghijklmnop"}},
		"an agent's, unlabeled": {"authorizationpolicies", marked(old, "annotations: {", ofAgent), stale("mw-old-abcdefghijklmnop")},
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

// TestStalePolicyKeepsOnlyFilters checks that a stale policy delays no revocation, but keeps the filters that it may need.
func TestStalePolicyKeepsOnlyFilters(t *testing.T) {
	const filter = `{apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter,
		metadata: {name: paths, namespace: shop, labels: {meshwright.io/policy-filter: "true"}}}`
	r := newRig(t, marked(shopNamespace), filter, policy("revoked", "intern"))
	r.Set("authorizationpolicies/stale", r.parse(marked(policy("stale", "till"))))
	r.setBundle(marked(shopNamespace))
	r.expect("beside the stale policy",
		"failed AuthorizationPolicy shop/stale: "+errStalePolicy.Error(),
		"failed EnvoyFilter shop/paths: the object is no longer in the bundle, but is kept until the namespace's policies match the bundle",
		"deleted AuthorizationPolicy shop/revoked")

	r.Set("authorizationpolicies/stale", nil)
	r.expect("in the end", "deleted EnvoyFilter shop/paths")
}
