package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestReusedDomainWarnings(t *testing.T) {
	m := fleettest.Shops(t, fleettest.Chain{Shops: 6, HasTrustDomains: true})
	put := func(shop int, domain string) intent.Op {
		return fleettest.PutOp(t, fleettest.ShopPath(shop), &v1.ClusterSpec{TrustDomain: domain})
	}
	for _, step := range []struct {
		write string
		op    intent.Op
		want  string // the trust domain in the warning
	}{
		{"a deleted shop", fleettest.RemoveOp(fleettest.ShopPath(0)), ""},
		{"the same trust domain", put(1, "shop-1.shops.example"), ""},
		{"a new trust domain", put(1, "a.b.example"), ""},
		{"the trust domain of the deleted shop", put(1, "shop-0.shops.example"), "shop-0.shops.example"},
		{"its earlier trust domain", put(1, "shop-1.shops.example"), "shop-1.shops.example"},
	} {
		warnings, err := validateWrite(t, m, nil, step.op)
		if err != nil {
			t.Fatal(err)
		}
		warnings = slices.DeleteFunc(warnings, func(w string) bool { return !strings.Contains(w, "is admitted again") })
		if got := strings.Join(warnings, "\n"); len(warnings) > 1 || (got == "") != (step.want == "") || !strings.Contains(got, step.want) {
			t.Errorf("%s has the warnings %q, want one only for %q", step.write, warnings, step.want)
		}
	}
}

func TestSharedIdentityWarnings(t *testing.T) {
	const environment = `
---
{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: %[1]s}, spec: {trustDomain: %[2]s}}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: %[1]s, project: shop}
spec: {namespace: %[3]s, apps: {cart: {labels: {app: cart}}}, placements: [{apps: [cart, web], clusters: [%[1]s]}]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: %[1]s}
spec: {port: 80, protocol: HTTP, globalName: cart.%[1]s.example, clients: [web]}
`
	prod := fmt.Sprintf(environment, "prod", "one.example", "shop")
	copied := fmt.Sprintf(environment, "staging", "one.example", "shop")
	for name, test := range map[string]struct {
		before, after string
		want          bool
	}{
		"only another global name": {prod, copied, true},
		"another trust domain":     {prod, fmt.Sprintf(environment, "staging", "two.example", "shop"), false},
		"another namespace":        {prod, fmt.Sprintf(environment, "staging", "one.example", "staging"), false},
		"a later edit":             {prod + copied, strings.Replace(copied, "port: 80", "port: 81", 1), false},
	} {
		warnings := strings.Join(warningsOfEdit(t, test.before, test.after), "\n")
		if strings.Contains(warnings, "runs in the same trust domain") != test.want {
			t.Errorf("%s: the warnings are %q", name, warnings)
		}
	}
}
