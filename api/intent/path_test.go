package intent

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

const (
	testGroup      = "/v2/projects/p/groups/"
	serviceAt Path = testGroup + "g/services/i"
)

func TestParsePath(t *testing.T) {
	group := testGroup + "web"
	type facts struct {
		Path, Parent, Group, Service Path
		Collection, Name             string
		Kind, ParentKind             Kind
	}
	for in, want := range map[string]facts{
		"/v2/cluster-providers/acme/clusters/a.B_1": {
			Path: "/v2/cluster-providers/acme/clusters/a.B_1",
			Kind: KindCluster, Collection: "/v2/cluster-providers/acme/clusters", Name: "a.B_1",
		},
		strings.Trim(group, "/") + "/": {
			Path: Path(group), Kind: KindGroup, Group: Path(group),
			Collection: strings.TrimSuffix(testGroup, "/"), Name: "web",
		},
		group + "/traffic-groups/t": {
			Path: Path(group + "/traffic-groups/t"), Kind: KindTrafficGroup, ParentKind: KindGroup, Parent: Path(group), Group: Path(group),
			Collection: group + "/traffic-groups", Name: "t",
		},
		group + "/services/cart": {
			Path: Path(group + "/services/cart"), Kind: KindService, ParentKind: KindGroup,
			Parent: Path(group), Group: Path(group), Service: Path(group + "/services/cart"), Collection: group + "/services", Name: "cart",
		},
		testGroup + "store~v2~prod/services/web~cart": {
			Path: testGroup + "store~v2~prod/services/web~cart", Kind: KindService, ParentKind: KindGroup,
			Parent: testGroup + "store~v2~prod", Group: testGroup + "store~v2~prod", Service: testGroup + "store~v2~prod/services/web~cart",
			Collection: testGroup + "store~v2~prod/services", Name: "web~cart",
		},
		"/v2/projects/groups/logical-clouds/services": {
			Path: "/v2/projects/groups/logical-clouds/services", Kind: KindLogicalCloud, Collection: "/v2/projects/groups/logical-clouds", Name: "services",
		},
		"/v2/generators/g/cluster-providers/acme/clusters/a": {
			Path: "/v2/generators/g/cluster-providers/acme/clusters/a", Kind: KindGeneratorResult, ParentKind: KindGenerator, Parent: "/v2/generators/g",
			Collection: "/v2/generators/g/cluster-providers/acme/clusters", Name: "a",
		},
		group + "/services/cart/clients/front": {
			Path: Path(group + "/services/cart/clients/front"), Kind: KindClient, ParentKind: KindService,
			Parent: Path(group + "/services/cart"), Group: Path(group), Service: Path(group + "/services/cart"),
			Collection: group + "/services/cart/clients", Name: "front",
		},
		// An object's name may equal the name of a collection.
		group + "/services/cart/clients/routes/rules/x": {
			Path: Path(group + "/services/cart/clients/routes/rules/x"),
			Kind: KindClientRule, ParentKind: KindClient, Parent: Path(group + "/services/cart/clients/routes"), Group: Path(group),
			Service: Path(group + "/services/cart"), Collection: group + "/services/cart/clients/routes/rules", Name: "x",
		},
		group + "/services/cart/routes/r": {
			Path: Path(group + "/services/cart/routes/r"), Kind: KindRoute, ParentKind: KindService,
			Parent: Path(group + "/services/cart"), Group: Path(group), Service: Path(group + "/services/cart"),
			Collection: group + "/services/cart/routes", Name: "r",
		},
		group + "/external-services/pay": {
			Path: Path(group + "/external-services/pay"), Kind: KindExternalService, ParentKind: KindGroup, Parent: Path(group), Group: Path(group),
			Collection: group + "/external-services", Name: "pay",
		},
		"/v2/agent-ca": {Path: AgentCAPath, Kind: KindAgentCA, Collection: "/v2", Name: "agent-ca"},
		"/v2/clusters/acme~a/agent": {
			Path: AgentPath(ClusterPath("acme", "a")), Kind: KindAgent, ParentKind: KindCluster, Parent: ClusterPath("acme", "a"),
			Collection: "/v2/cluster-providers/acme/clusters/a", Name: "agent",
		},
		group + "/istio-resources/vs": {
			Path: Path(group + "/istio-resources/vs"), Kind: KindIstioResource, ParentKind: KindGroup, Parent: Path(group), Group: Path(group),
			Collection: group + "/istio-resources", Name: "vs",
		},
	} {
		p, kind, err := ParsePath(in)
		if err != nil {
			t.Errorf("ParsePath(%q): %v", in, err)
			continue
		}
		got := facts{Path: p, Parent: p.Parent(), Group: p.Group(), Service: p.Service(), Collection: p.Collection(), Name: p.Name(), Kind: kind, ParentKind: kind.Parent()}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("ParsePath(%q) (-want +got):\n%s", in, diff)
		}
		if p.Kind() != kind {
			t.Errorf("%q: kind %q by its template, %q by its path", p, kind, p.Kind())
		}
		if again, _, err := ParsePath(string(p)); again != p || err != nil {
			t.Errorf("%q is not canonical: %q, %v", p, again, err)
		}
	}
}

func TestParsePathRefuses(t *testing.T) {
	tree := "is not an object path"
	for in, want := range map[string]string{
		"": `"" ` + tree,

		"/v2/cluster-providers/a/clusters":                            `"/v2/cluster-providers/a/clusters" ` + tree,
		"/v3/cluster-providers/a/clusters/b":                          `"/v3/cluster-providers/a/clusters/b" ` + tree,
		"/v2/cluster-providers//clusters/b":                           "path segment {provider}: must not be empty",
		"/v2/cluster-providers/a/clusters/b%2f":                       `path segment {cluster}: "b%2f" must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'`,
		"/v2/cluster-providers/a/clusters/..":                         `path segment {cluster}: ".." must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'`,
		"/v2/cluster-providers/a/clusters/b\n":                        `path segment {cluster}: "b\n" must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'`,
		"/v2/cluster-providers/a/clusters/" + strings.Repeat("b", 64): "path segment {cluster}: must be at most 63 characters, but has 64",
		testGroup + "web/traffic-groups/t/services/x":                 `"` + testGroup + `web/traffic-groups/t/services/x" ` + tree,
		testGroup + "web/servicesx/a":                                 `"` + testGroup + `web/servicesx/a" ` + tree,
		testGroup + "default~v1~web/services/a":                       `path segment {group}: "default~v1~web" has the default prefix: write "web"`,
		testGroup + "web/services/default~a/clients/c":                `path segment {service}: "default~a" has the default prefix: write "a"`,
		testGroup + "web/services/a/clients/b~c":                      `path segment {client}: "b~c" must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'`,
		strings.Repeat("/x", 150):                                     `"` + strings.Repeat("/x", 100) + `…" ` + tree,
	} {
		p, kind, err := ParsePath(in)
		if p != "" || kind != "" || err == nil || err.(*Error).Kind != Malformed || err.Error() != want {
			t.Errorf("ParsePath(%q) = %q, %q, %v\nwant %s", in, p, kind, err, want)
		}
	}
}

func TestPathDocument(t *testing.T) {
	for p, want := range map[Path]Path{
		serviceAt:                                        serviceAt,
		serviceAt + "/clients/c":                         serviceAt,
		serviceAt + "/clients/c/rules/a":                 serviceAt,
		serviceAt + "/routes/r":                          serviceAt,
		testGroup + "services":                           testGroup + "services",
		testGroup + "g/external-services/services":       testGroup + "g/external-services/services",
		"/v2/projects/p":                                 "/v2/projects/p",
		"/v2/cluster-providers/groups/clusters/services": "/v2/cluster-providers/groups/clusters/services",
	} {
		if got := p.Document(); got != want || p.IsEntry() != (p != want) || p.Kind().IsEntry() != (p != want) {
			t.Errorf("%s is in the document %s, want %s; IsEntry is %t, and %t for its kind", p, got, want, p.IsEntry(), p.Kind().IsEntry())
		}
	}
}

func TestPathChild(t *testing.T) {
	got := GroupPath("p", "g").Child(KindService, "i").Child(KindClient, "c").Child(KindClientRule, "a")
	if want := serviceAt + "/clients/c/rules/a"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTemplates(t *testing.T) {
	for _, k := range AllKinds {
		example := strings.NewReplacer("{", "", "}", "").Replace(k.Template())
		if p, got, err := ParsePath(example); err != nil || got != k || string(p) != example {
			t.Errorf("%s: ParsePath(%q) = %q, %q, %v", k, example, p, got, err)
		}
		if NewSpec(k) == nil || k.Noun() == "" {
			t.Errorf("%s has no spec or no noun", k)
		}
	}
}

func TestNormalizeAuthority(t *testing.T) {
	for in, want := range map[string]string{
		"mesh.example":         "mesh.example",
		"Mesh.Example:15012":   "mesh.example",
		"mesh.example.":        "mesh.example",
		"mesh.example.:15012":  "mesh.example",
		" mesh.example ":       "mesh.example",
		"192.0.2.1":            "192.0.2.1",
		"192.0.2.1:15010":      "192.0.2.1",
		"[2001:DB8::1]:15010":  "2001:db8::1",
		"[2001:db8::1]":        "2001:db8::1",
		"2001:db8:0:0::1":      "2001:db8::1",
		"::ffff:192.0.2.1":     "192.0.2.1",
		"fe80::1%eth0":         "fe80::1",
		"localhost:0":          "localhost",
		"":                     "",
		":15010":               "",
		"https://mesh.example": "https://mesh.example", // left unchanged, so that validation rejects it
		"[mesh.example]:15010": "[mesh.example]:15010",
	} {
		if got := field.NormalizeAuthority(in); got != want {
			t.Errorf("field.NormalizeAuthority(%q) = %q, want %q", in, got, want)
		}
	}
}

func FuzzParsePath(f *testing.F) {
	for _, k := range Kinds {
		f.Add(strings.NewReplacer("{", "", "}", "").Replace(k.Template()))
	}
	f.Add(testGroup + "store~v2~prod/services/web~x/clients/y/rules/z")
	f.Add("//v2/cluster-providers/a/clusters/b%00/")
	f.Fuzz(func(t *testing.T, s string) {
		p, kind, err := ParsePath(s)
		if err != nil {
			if p != "" || kind != "" || err.(*Error).Kind != Malformed {
				t.Fatalf("%q, %q, %v", p, kind, err)
			}
			return
		}
		again, sameKind, err := ParsePath(string(p))
		if err != nil || again != p || sameKind != kind || p.Kind() != kind {
			t.Fatalf("%q is %q of kind %s, then %q of kind %s (%s): %v", s, p, kind, again, sameKind, p.Kind(), err)
		}
		if parent := p.Parent(); parent.Kind() != kind.Parent() {
			t.Fatalf("the parent of %q is %q, a %q", p, parent, parent.Kind())
		}
		if kind.CheckName(p.Name()) != "" || p.Collection()+"/"+p.Name() != string(p) {
			t.Fatalf("%q has name %q in %q", p, p.Name(), p.Collection())
		}
	})
}

func FuzzNormalizeAuthority(f *testing.F) {
	for _, s := range []string{"a.example", "A.example.:1", "[2001:DB8::1]:15010", "::1", "1.2.3.4:5", "[1.2.3.4:x]", "::0001.", "[::0.]", "fe80::1%eth0", "İ:1", "a:b", "0\v."} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		once := field.NormalizeAuthority(s)
		if twice := field.NormalizeAuthority(once); twice != once {
			t.Fatalf("%q becomes %q, then %q", s, once, twice)
		}
		if field.CheckHostOrIP(once) != "" {
			return
		}
		// Every spelling of a valid authority normalizes to the same value.
		host := once
		if strings.Contains(host, ":") {
			host = "[" + host + "]"
		}
		for _, spelling := range []string{strings.ToUpper(host), host + ":15010", " " + host + " "} {
			if got := field.NormalizeAuthority(spelling); got != once {
				t.Fatalf("%q becomes %q, not %q", spelling, got, once)
			}
		}
	})
}
