package lint

import (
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
