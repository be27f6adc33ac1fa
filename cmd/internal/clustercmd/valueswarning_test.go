package clustercmd

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestIstiodWarnings(t *testing.T) {
	const (
		plaintext  = "istiod will connect without TLS"
		credential = "a hub that requires credentials will refuse istiod"
		agent      = "agent.istio-system.svc:15010"
	)
	tls := configSource{caFile: "ca.crt"}
	version := func(v string) func(*v1.ClusterSpec) {
		return func(c *v1.ClusterSpec) { c.Istio = &v1.IstioInstall{Version: v} }
	}
	forAgent := func(c *v1.ClusterSpec) { c.AllowUnauthenticated, c.MeshCA = false, v1.CAFromHub }
	for name, test := range map[string]struct {
		edit     func(*v1.ClusterSpec)
		source   configSource
		hasAgent bool
		want     []string // without the remedies
	}{
		"TLS without a version":   {source: tls},
		"TLS with 1.26":           {edit: version("1.26.0"), source: tls},
		"TLS with 1.25":           {edit: version("1.25.3"), source: tls, want: []string{"istiod 1.25.3 ignores the TLS settings and connects in plaintext"}},
		"an agent with 1.25":      {edit: version("1.25.3"), source: configSource{address: agent}},
		"plaintext":               {want: []string{plaintext}},
		"an authority by flag":    {source: configSource{address: "Shop.example:15010"}, want: []string{plaintext}},
		"another name of the hub": {source: configSource{address: "hub.example:15010"}, want: []string{"if hub.example is the hub, it will refuse istiod, because the name is not among the cluster record's configSourceHosts"}},
		"an agent elsewhere":      {source: configSource{address: "192.0.2.1:15010"}, hasAgent: true},
		"an agent on loopback":    {edit: forAgent, source: configSource{address: "127.0.0.1:15010"}},
		"an agent yet to join":    {edit: forAgent, source: configSource{address: agent}},
		"a record for an agent":   {edit: forAgent, source: tls, want: []string{credential, "istiod will not receive a mesh CA, because only an agent can obtain one from the hub"}},
		"bypassing the agent":     {source: tls, hasAgent: true, want: []string{"the hub will refuse istiod, because the cluster has an agent"}},
		"bundles":                 {edit: func(c *v1.ClusterSpec) { forAgent(c); c.Delivery = v1.DeliverBundle }, hasAgent: true},
		"ambient mode with 1.23": {
			edit: func(c *v1.ClusterSpec) { version("1.23")(c); c.DataPlane = v1.Mixed }, source: configSource{address: agent},
			want: []string{"ambient mode requires Istio 1.24 or later, but the cluster record specifies 1.23"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			record := &v1.ClusterSpec{ConfigSourceHosts: []string{"shop.example"}, AllowUnauthenticated: true}
			if test.edit != nil {
				test.edit(record)
			}
			var got []string
			for _, warning := range istiodWarnings(record, test.source, test.hasAgent) {
				problem, _, _ := strings.Cut(warning, ";")
				got = append(got, problem)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
		})
	}
}
