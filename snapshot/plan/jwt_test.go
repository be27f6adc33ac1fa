package plan_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func TestStoredKeys(t *testing.T) {
	const (
		uri, keys = "https://login.example/keys", `{"keys":[{"kty":"OKP"}]}`
		failed    = `the keys of issuer "login" can't be fetched from its jwksUri: it is away. `
	)
	byURI, inline := v1.JWTRule{Issuer: "login", JWKSURI: uri}, v1.JWTRule{Issuer: "login", JWKS: keys}
	m, spec, svc := fleettest.Fleet(t, 2), fleettest.ServiceSpec(0), fleettest.ServicePath(0, 0)
	spec.JWT = []v1.JWTRule{byURI}
	m.MustApply(t, fleettest.PutOp(t, svc, spec))
	for _, c := range []struct {
		stored  intent.KeySetSpec
		rule    v1.JWTRule
		problem string
	}{
		{intent.KeySetSpec{URI: uri, JWKS: keys}, inline, ""},
		{intent.KeySetSpec{URI: uri, JWKS: keys, Failure: "it is away"}, inline, failed + "The last successfully fetched keys remain in use"},
		{intent.KeySetSpec{URI: uri, Failure: "it is away"}, byURI, failed + "istiod must fetch the keys itself, and all tokens are refused if it can't"},
	} {
		m.MustApply(t, fleettest.PutOp(t, intent.KeySetPath(uri), &c.stored))
		st, problem := m.State(), ""
		unit := plan.Build(st, st.Get(svc), st.Get(fleettest.ClusterPath(0)))
		for _, p := range unit.Problems {
			problem += p.Message
		}
		if diff := cmp.Diff([]any{[]v1.JWTRule{c.rule}, c.problem}, []any{unit.ServerConfig.Access.JWT, problem}); diff != "" {
			t.Errorf("with %+v, the rules and problems differ (-want +got):\n%s", c.stored, diff)
		}
	}
}
