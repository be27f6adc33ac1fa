package lint

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestLongListWarnings(t *testing.T) {
	m, path := fleettest.Shops(t, fleettest.Chain{Shops: 4 * (maxQuietList + 1), HasTrustDomains: true}), fleettest.ChainService("central-0")
	service := func(scope v1.Scope, isExact bool) intent.Op {
		spec := fleettest.ChainServiceSpec("central-0")
		spec.Scope, spec.ExactPrincipals = scope, isExact
		return fleettest.PutOp(t, path, spec)
	}
	noAccount := &intent.ClientSpec{App: "local-0", Labels: map[string]string{"app": "local-0"}, Namespaces: []string{}, CIDRs: []string{}}
	for _, step := range []struct {
		write string
		op    intent.Op
		want  string
	}{
		{"a pattern", service(v1.ScopeFleet, false), ""},
		{"a quarter of the shops", service(v1.ScopeRegion, false), "a dedicated prefix"},
		{"no service account", fleettest.PutOp(t, path+"/clients/local-0", noAccount), "set a serviceAccount"},
		{"a list on purpose", service("", true), ""},
	} {
		m.MustApply(t, step.op)
		got := longListWarnings(m.State(), m.State().Get(path))
		if step.want == "" && len(got) > 0 || step.want != "" && (len(got) != 1 || !strings.Contains(got[0].Message, step.want)) {
			t.Errorf("%s has the warnings %v, want %q", step.write, got, step.want)
		}
	}
}
