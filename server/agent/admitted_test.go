package agent

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	security "istio.io/api/security/v1beta1"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/snapshot/resource"
)

func TestAdmittedIdentities(t *testing.T) {
	const (
		web      = `{from: [{source: {principals: [a.example/ns/shop/sa/web]}}]}`
		webGET   = `{from: [{source: {principals: [a.example/ns/shop/sa/web]}}], to: [{operation: {methods: [GET]}}]}`
		till     = `{from: [{source: {principals: [b.example/ns/shop/sa/till]}}]}`
		shops    = `{from: [{source: {principals: ["*/ns/shop/sa/till"]}}], when: [{key: source.principal, values: [shop-*]}]}`
		butShop7 = `{from: [{source: {principals: ["*/ns/shop/sa/till"], notPrincipals: [shop-7.*]}}], when: [{key: source.principal, values: [shop-*]}]}`
		office   = `{from: [{source: {ipBlocks: [192.0.2.0/24]}}]}`
	)
	allow := func(app, rules string) string {
		return fmt.Sprintf(`{selector: {matchLabels: {app: %s}}, rules: [%s]}`, app, rules)
	}
	deny := func(rules string) string { return `{action: DENY, rules: [` + rules + `]}` }
	for name, test := range map[string]struct{ old, next, want []string }{
		"a revoked client":          {[]string{allow("pay", web)}, []string{allow("pay", web), allow("pay", till)}, []string{"b.example/ns/shop/sa/till"}},
		"a lost client":             {[]string{allow("pay", web), allow("pay", till)}, []string{allow("pay", web)}, nil},
		"more methods":              {[]string{allow("pay", webGET)}, []string{allow("pay", web)}, nil},
		"a client of another app":   {[]string{allow("pay", ""), allow("stock", web)}, []string{allow("pay", web), allow("stock", web)}, []string{"a.example/ns/shop/sa/web"}},
		"a new pattern":             {[]string{allow("pay", "")}, []string{allow("pay", shops+","+office)}, []string{"192.0.2.0/24", "shop-*/ns/shop/sa/till"}},
		"a lost exclusion":          {[]string{allow("pay", butShop7)}, []string{allow("pay", shops)}, []string{"shop-7.*"}},
		"a new exclusion":           {[]string{allow("pay", shops)}, []string{allow("pay", butShop7)}, nil},
		"a lost pattern":            {[]string{allow("pay", butShop7)}, []string{allow("pay", "")}, nil},
		"the last ALLOW policy":     {[]string{allow("pay", web)}, nil, []string{"*"}},
		"a rule without a source":   {[]string{allow("pay", web)}, []string{allow("pay", "{}")}, []string{"*"}},
		"a lost DENY rule":          {[]string{deny(web + "," + till)}, []string{deny(till)}, []string{"a.example/ns/shop/sa/web"}},
		"a new DENY rule":           {nil, []string{deny(till)}, nil},
		"ztunnel's empty DENY rule": {[]string{deny(`{from: [{source: {principals: [nobody.invalid/ns/none/sa/none]}}]}`)}, []string{deny(till)}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := admittedIdentities(policiesOf(t, test.old), policiesOf(t, test.next))
			if diff := cmp.Diff(test.want, got); err != nil || diff != "" {
				t.Errorf("error %v, identities (-want +got):\n%s", err, diff)
			}
		})
	}
}

// policiesOf returns AuthorizationPolicies with the given specs, which are YAML.
func policiesOf(t *testing.T, specs []string) func(func(*resource.Resource) bool) {
	return func(yield func(*resource.Resource) bool) {
		for i, text := range specs {
			spec := &security.AuthorizationPolicy{}
			data, err := yaml.YAMLToJSON([]byte(text))
			if err == nil {
				err = protojson.Unmarshal(data, spec)
			}
			if err != nil {
				t.Fatal(err)
			}
			o, err := resource.NewResource(&resource.Config{Type: resource.Types[resource.AuthorizationPolicy], Namespace: "shop", Name: fmt.Sprint("p", i), Spec: spec})
			if err != nil {
				t.Fatal(err)
			}
			if !yield(o) {
				return
			}
		}
	}
}
