package rules

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// The names that random commands use. The lists are short, so that commands often affect the same objects.
var (
	someClusters = []string{"a", "b"}
	someGroups   = []string{"web", "app", "web-1"}
	someNames    = []string{"x", "y"}
)

// randomPath draws a random object path that is built from the names above.
func randomPath(t *rapid.T) intent.Path {
	pick := func(names []string) string { return rapid.SampledFrom(names).Draw(t, "name") }
	kind := rapid.SampledFrom([]intent.Kind{intent.KindCluster, intent.KindLogicalCloud, intent.KindGroup, intent.KindGroup, intent.KindService, intent.KindService, intent.KindClient, intent.KindClientRule, intent.KindRoute, intent.KindIstioResource, intent.KindRoleBinding}).Draw(t, "kind")
	group := "G/" + pick(someGroups)
	switch kind {
	case intent.KindCluster:
		return intent.ClusterPath("acme", pick(someClusters))
	case intent.KindLogicalCloud:
		return "/v2/projects/p/logical-clouds/" + intent.Path(pick(someNames))
	case intent.KindRoleBinding:
		return "/v2/role-bindings/" + intent.Path(pick(someNames))
	case intent.KindGroup:
		return lengthen(group)
	case intent.KindService:
		return lengthen(group + "/S/" + pick(someNames))
	case intent.KindClient:
		return lengthen(group + "/S/" + pick(someNames) + "/K/" + pick(someNames))
	case intent.KindRoute:
		return lengthen(group + "/S/" + pick(someNames) + "/R/" + pick(someNames))
	case intent.KindClientRule:
		return lengthen(group + "/S/" + pick(someNames) + "/K/" + pick(someNames) + "/A/ap")
	}
	return lengthen(group + "/X/" + pick(someNames))
}

// randomSpec draws a valid spec for the object at p.
func randomSpec(t *rapid.T, p intent.Path) intent.Spec {
	selector := func() intent.ClusterSelector {
		var c intent.ClusterSelector
		for _, name := range someClusters {
			if rapid.Bool().Draw(t, "named") {
				c.Clusters = append(c.Clusters, intent.ClusterRef{ClusterProvider: "acme", Cluster: name})
			}
		}
		if rapid.IntRange(0, 3).Draw(t, "labeled") == 0 {
			c.Clusters = append(c.Clusters, intent.ClusterRef{ClusterProvider: rapid.SampledFrom([]string{"acme", "other"}).Draw(t, "provider"), ClusterLabel: "core"})
		}
		if len(c.Clusters) == 0 || rapid.Bool().Draw(t, "selected") {
			c.Selector = &v1.Selector{MatchLabels: map[string]string{"env": rapid.SampledFrom(someNames).Draw(t, "env")}}
		}
		return c
	}
	name := func(label string) string { return rapid.SampledFrom(someNames).Draw(t, label) }
	switch p.Kind() {
	case intent.KindCluster:
		c := &v1.ClusterSpec{Network: new(name("network")), ConfigSourceHosts: []string{name("authority") + ".example"}}
		if rapid.Bool().Draw(t, "gateway") {
			c.Gateways = []v1.Gateway{{Name: "ew", Role: v1.EastWest, Addresses: []string{"192.0.2.1"}}}
		}
		if rapid.Bool().Draw(t, "ingress") {
			ports := &v1.GatewayPorts{HTTP: rapid.SampledFrom([]int{80, 8080}).Draw(t, "http port")}
			c.Gateways = append(c.Gateways, v1.Gateway{Name: "in", Role: v1.Ingress, Ports: ports})
		}
		return c
	case intent.KindLogicalCloud:
		return &v1.LogicalCloudSpec{Namespace: name("namespace")}
	case intent.KindGroup:
		g := &intent.GroupSpec{Namespace: name("namespace")}
		if rapid.IntRange(0, 2).Draw(t, "cloud") == 0 {
			g.LogicalCloud, g.Namespace = name("logical cloud"), rapid.SampledFrom([]string{"", "x"}).Draw(t, "own namespace")
		}
		for _, app := range someNames {
			c := selector()
			g.Placements = append(g.Placements, intent.Placement{App: app, Clusters: c.Clusters, Selector: c.Selector})
		}
		return g
	case intent.KindService:
		in := &v1.ServiceSpec{App: name("app"), Labels: map[string]string{"app": "x"}, ServiceName: name("service"), Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}}}
		if rapid.IntRange(0, 3).Draw(t, "protocol") == 0 {
			in.Ports[0].Protocol = "TCP"
		}
		if rapid.Bool().Draw(t, "global") {
			in.GlobalName = name("host") + ".example"
		}
		if rapid.Bool().Draw(t, "tokens") {
			in.JWT = []v1.JWTRule{{Issuer: name("issuer"), JWKSURI: "https://i.example/keys"}}
		}
		if rapid.Bool().Draw(t, "external") {
			in.Expose = &v1.Expose{}
			in.Ports[0].Protocol = rapid.SampledFrom([]v1.Protocol{"HTTP", "TLS", "TCP"}).Draw(t, "protocol")
			in.Expose.Hosts = rapid.SampledFrom([][]string{nil, {"x.example"}, {"y.example"}}).Draw(t, "external name")
		}
		return in
	case intent.KindClient:
		c := &intent.ClientSpec{App: name("app"), Labels: map[string]string{"app": "x"}, Namespaces: []string{}, CIDRs: []string{}}
		if rapid.Bool().Draw(t, "guest") {
			c.Group = &intent.GroupRef{Project: "p", Group: rapid.SampledFrom(someGroups).Draw(t, "group")}
		}
		return c
	case intent.KindClientRule:
		rule := &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{}, Methods: []string{"GET"}}
		if rapid.Bool().Draw(t, "users") {
			rule.Users = []v1.User{{Issuer: name("issuer")}}
		}
		return rule
	case intent.KindRoute:
		r := &v1.RouteSpec{Priority: rapid.IntRange(0, 1).Draw(t, "priority")}
		switch rapid.IntRange(0, 3).Draw(t, "rule") {
		case 0:
			r.Match = []v1.Match{{Clients: []string{name("client")}}}
		case 1:
			r.Split = []v1.Split{{Weight: 100, Cluster: "acme/" + rapid.SampledFrom(someClusters).Draw(t, "split")}}
		case 2:
			r.Mirror = &v1.Mirror{Service: name("mirror")}
		}
		return r
	case intent.KindIstioResource:
		r := &intent.IstioResourceSpec{Clusters: selector()}
		r.Resource = v1.KubernetesObject{
			APIVersion: "networking.istio.io/v1", Kind: rapid.SampledFrom([]string{"ServiceEntry", "VirtualService"}).Draw(t, "raw kind"),
			Metadata: v1.KubernetesMetadata{Name: name("raw")}, Spec: []byte(`{"hosts":["` + name("host") + `.example"]}`),
		}
		return r
	case intent.KindRoleBinding:
		return &v1.RoleBindingSpec{Role: v1.Editor, Project: name("project"), Subjects: []v1.Subject{{User: name("user")}, {Group: name("members")}}}
	}
	return intent.NewSpec(p.Kind())
}

func randomOp(t *rapid.T) intent.Op {
	op := intent.Op{Path: randomPath(t), Method: rapid.SampledFrom([]intent.Method{intent.Put, intent.Put, intent.Put, intent.Create, intent.Delete}).Draw(t, "method")}
	if rapid.IntRange(0, 9).Draw(t, "conditional") == 0 {
		op.IfMatch = []string{rapid.SampledFrom([]string{"*", "1", "5"}).Draw(t, "ifMatch")}
	}
	if op.Method == intent.Delete {
		op.Cascade = rapid.Bool().Draw(t, "cascade")
		return op
	}
	op.Object = &intent.Object{Path: op.Path, Metadata: intent.Metadata{Name: op.Path.Name()}, Spec: randomSpec(t, op.Path)}
	if rapid.Bool().Draw(t, "labeled") {
		op.Object.Metadata.Labels = map[string]string{"env": rapid.SampledFrom(someNames).Draw(t, "label")}
	}
	op.Object.Normalize()
	if rapid.IntRange(0, 4).Draw(t, "from an export") == 0 {
		op.State = randomState(t, op.Path)
	}
	return op
}

// randomState draws a valid object state for the object at p.
func randomState(t *rapid.T, p intent.Path) *v1.ObjectState {
	s := &v1.ObjectState{CreatedAt: time.Unix(rapid.Int64Range(0, 9).Draw(t, "created"), 0)}
	if p.Kind() == intent.KindService {
		n := uint32(rapid.IntRange(1, 3).Draw(t, "address"))
		s.VirtualAddresses = new(state.New().VIPAt(n))
	}
	return s
}

func randomCommand(t *rapid.T) write {
	c := write{Command: Command{Kind: Transact, At: time.Unix(rapid.Int64Range(0, 100).Draw(t, "at"), 0), By: rapid.SampledFrom([]string{"", "ann"}).Draw(t, "by")}}
	switch rapid.IntRange(0, 19).Draw(t, "command") {
	case 0:
		settings := intent.DefaultSettings()
		settings.HostSuffix = rapid.SampledFrom([]string{"mesh.internal", "mesh"}).Draw(t, "suffix")
		if rapid.Bool().Draw(t, "narrow") {
			settings.VIPv4 = smallRange
		}
		c.settings = &settings
		return c
	case 1:
		c.Kind = Acknowledge
		c.Acknowledgments = []intent.ClusterStatus{{Cluster: randomPath(t), Types: map[string]intent.Acknowledgment{"Gateway": {Version: "v", Revision: intent.Revision(rapid.IntRange(1, 9).Draw(t, "revision"))}}}}
		return c
	case 2, 3, 4:
		c.Kind, c.Lease = Acquire, randomLease(t)
		c.Lease.Holder, c.Lease.Duration = rapid.SampledFrom(someNames).Draw(t, "holder"), "20s"
		return c
	case 5:
		c.Kind, c.Lease = Release, randomLease(t)
		return c
	case 6:
		c.Lease = randomLease(t)
	}
	c.Ops = rapid.SliceOfN(rapid.Custom(randomOp), 1, 6).Draw(t, "ops")
	if rapid.IntRange(0, 2).Draw(t, "identified") == 0 {
		c.ID = rapid.SampledFrom([]string{"k1", "k2", "k3"}).Draw(t, "id")
	}
	return c
}

func randomLease(t *rapid.T) *intent.Lease {
	return &intent.Lease{Name: rapid.SampledFrom(someNames).Draw(t, "lease"), Token: intent.Revision(rapid.IntRange(0, 9).Draw(t, "token"))}
}

// TestRandomCommandsAreAccepted checks, with fixed seeds, that enough random commands are accepted for the
// property tests to reach interesting States.
func TestRandomCommandsAreAccepted(t *testing.T) {
	const count = 200
	s, accepted := seededState(t), 0
	for seed := range count {
		if next, _, err := rapid.Custom(randomCommand).Example(seed).apply(t, s); err == nil {
			s = next
			accepted++
		}
	}
	if accepted < count/5 {
		t.Errorf("only %d of %d random commands are accepted", accepted, count)
	}
}
