package installer

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestCanCutLink(t *testing.T) {
	for _, test := range []struct {
		kind, namespace, name, service string
		want                           bool
	}{
		{"NetworkPolicy", "mesh", "deny", "", true},
		{"NetworkPolicy", "kube-system", "deny", "", true},
		{"NetworkPolicy", "default", "kubernetes", "", false},
		{"Service", "mesh", "agent", "", true},
		{"Service", "default", "kubernetes", "", true},
		{"Service", "default", "web", "", false},
		{"Service", "shop", "kubernetes", "", false},
		{"EndpointSlice", "kube-system", "a", "kube-dns", true},
		{"EndpointSlice", "default", "a", "kubernetes", true},
		{"EndpointSlice", "default", "a", "web", false},
		{"Secret", "mesh", "ingress", "", false},
		{"AuthorizationPolicy", "mesh", "deny", "", false},
	} {
		o := newObject(schema.GroupVersionKind{Version: "v1", Kind: test.kind}, test.namespace, test.name)
		o.SetLabels(map[string]string{"kubernetes.io/service-name": test.service})
		if got := canCutLink(o, "mesh"); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}
