package intent

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

// TestSizes checks the limits of lists, maps and texts in all places. An object
// that is too large gets no other violations.
func TestSizes(t *testing.T) {
	many := func(n int, entry string) string {
		return strings.TrimSuffix(strings.Repeat(entry+",", n), ",")
	}
	long := strings.Repeat("x", field.MaxText+1)
	for _, test := range []struct {
		path Path
		spec string
		want []string
	}{
		{"/v2/projects/p/composite-apps/c/v1/deployment-intent-groups/g", `{"logicalCloud":"` + long + `"}`, []string{"/spec/logicalCloud must be at most 1024 bytes, has 1025"}},
		{inboundAt + "/clients/x", `{"namespaces":[` + many(65, `"."`) + `],"cidrs":[` + many(256, `"."`) + `]}`, []string{"/spec/namespaces must have at most 64 entries, has 65"}},
		{inboundAt + "/clients/x/access-points/x", `{"users":[` + many(65, `{}`) + `]}`, []string{"/spec/users must have at most 64 entries, has 65"}},
		{
			inboundAt + "/clients/x/access-points/x", `{"users":[{"claims":{"a":["` + long + `"],"` + long + `":[]}}]}`,
			[]string{"/spec/users/0/claims/a/0 must be at most 1024 bytes, has 1025", "/spec/users/0/claims must be at most 1024 bytes, has 1025"},
		},
		{inboundAt, `{"jwt":[{"jwks":"` + strings.Repeat("x", 65537) + `"}]}`, []string{"/spec/jwt/0/jwks must be at most 65536 bytes, has 65537"}},
		{inboundAt, `{"ports":[` + many(33, `{}`) + `]}`, []string{"/spec/ports must have at most 32 entries, has 33"}},
		{inboundAt + "/routing-rules/x", `{"match":[{"methods":[` + many(257, `""`) + `]}]}`, []string{"/spec/match/0/methods must have at most 256 entries, has 257"}},
	} {
		o, err := DecodeObject(test.path, []byte(`{"metadata":{"name":"`+test.path.Name()+`"},"spec":`+test.spec+`}`))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		if err := o.Validate(); err != nil {
			for _, v := range err.(*Error).Violations {
				got = append(got, v.Field+" "+v.Message)
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.path, diff)
		}
	}
}

const inboundAt = Path("/v2/projects/p/composite-apps/c/v1/deployment-intent-groups/g/traffic-group-intents/t/inbound-intents/i")

// TestChildLimit checks that the number of access points is limited for
// each client separately.
func TestChildLimit(t *testing.T) {
	set, at := NewSet(), inboundAt.Group()
	put := func(p Path, spec string) error {
		o, err := DecodeObject(p, []byte(`{"metadata":{"name":"`+p.Name()+`"},"spec":`+spec+`}`))
		if err != nil {
			t.Fatal(err)
		}
		next, _, err := set.Apply(Command{Kind: Transact, Ops: []Op{{Method: Put, Path: p, Object: o}}})
		set = next
		return err
	}
	for _, err := range []error{
		put(at, `{"namespace":"shop"}`),
		put(at+"/traffic-group-intents/t", `{}`),
		put(inboundAt, `{"app":"a","appLabel":"a=b","serviceName":"i","port":80,"protocol":"HTTP"}`),
		put(inboundAt+"/clients/a", `{"app":"a"}`),
		put(inboundAt+"/clients/b", `{"app":"b"}`),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for i := range 200 {
		if err := put(inboundAt+Path(fmt.Sprint("/clients/a/access-points/", i)), `{"action":"ALLOW"}`); err != nil {
			t.Fatal(err)
		}
	}
	if err := put(inboundAt+"/clients/a/access-points/7", `{"action":"DENY"}`); err != nil {
		t.Errorf("an existing access point can't be replaced: %v", err)
	}
	if err := put(inboundAt+"/clients/b/access-points/x", `{"action":"ALLOW"}`); err != nil {
		t.Errorf("another client can't have an access point: %v", err)
	}
	want := "200 objects of this kind are below the client already, which is the limit"
	if err := put(inboundAt+"/clients/a/access-points/x", `{"action":"ALLOW"}`); err == nil || err.(*Error).Detail != want || err.(*Error).Kind != Conflict {
		t.Errorf("one access point more than the maximum: %v, want %s", err, want)
	}
}
