package intent

import (
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestQualifiedNames(t *testing.T) {
	for _, test := range []struct {
		kind                  Kind
		name, qualifier, base string
	}{
		{KindGroup, "prod", "default~v1", "prod"},
		{KindGroup, "store~v1~prod", "store~v1", "prod"},
		{KindGroup, "default~v2~prod", "default~v2", "prod"},
		{KindService, "catalog", "default", "catalog"},
		{KindService, "web~catalog", "web", "catalog"},
		{KindService, "web~default", "web", "default"},
		{KindExternalService, "web~pay.example.com", "web", "pay.example.com"},
		{KindIstioResource, "web~limit", "web", "limit"},
		{KindClient, "frontend", "", "frontend"},
	} {
		if qualifier, base := test.kind.SplitName(test.name); qualifier != test.qualifier || base != test.base {
			t.Errorf("%+v: SplitName returns %q and %q", test, qualifier, base)
		}
		if name := test.kind.JoinName(test.qualifier, test.base); name != test.name {
			t.Errorf("%+v: JoinName returns %q", test, name)
		}
		if fault := test.kind.CheckName(test.name); fault != "" {
			t.Errorf("%+v: the name %s", test, fault)
		}
		p := Path(Path(test.kind.Template()).Collection() + "/" + test.name)
		if p.Qualifier() != test.qualifier || p.BaseName() != test.base {
			t.Errorf("%+v: %s has the qualifier %q and the base name %q", test, p, p.Qualifier(), p.BaseName())
		}
	}
}

func TestCheckNameRefuses(t *testing.T) {
	const syntax = " must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'"
	for _, test := range []struct {
		kind       Kind
		name, want string
	}{
		{KindGroup, "default~v1~prod", `"default~v1~prod" has the default prefix: write "prod"`},
		{KindGroup, "store~prod", `"store~prod"` + syntax},
		{KindGroup, "store~~prod", "must not be empty"},
		{KindService, "default~catalog", `"default~catalog" has the default prefix: write "catalog"`},
		{KindService, "a~b~catalog", `"a~b~catalog"` + syntax},
		{KindService, "~catalog", "must not be empty"},
		{KindService, "web~", "must not be empty"},
		{KindService, "a/b~catalog", `"a/b"` + syntax},
		{KindService, "web~" + strings.Repeat("x", 64), "must be at most 63 characters, but has 64"},
		{KindClient, "web~frontend", `"web~frontend"` + syntax},
		{KindProject, "a~b", `"a~b"` + syntax},
	} {
		if got := test.kind.CheckName(test.name); got != test.want {
			t.Errorf("%s %q: got %q, want %q", test.kind, test.name, got, test.want)
		}
	}
}

func TestMirrorTargetKeepsQualifier(t *testing.T) {
	route := &v1.RouteSpec{Mirror: &v1.Mirror{Service: "copy"}}
	for service, want := range map[Path]Path{"catalog": "copy", "web~catalog": "web~copy"} {
		const services = testGroup + "g/services/"
		if got := MirrorTarget(route, services+service+"/routes/r"); got != services+want {
			t.Errorf("a route of %s mirrors to %s, want %s", service, got, want)
		}
	}
}
