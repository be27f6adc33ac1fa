package intentapi_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

func TestIdempotencyKey(t *testing.T) {
	s := start(t)
	body := `{"metadata":{"name":"edge-1"},"spec":{"network":"n1"}}`
	first := s.must(201, "POST", clustersPath, body, "Idempotency-Key: k1")
	again := s.must(201, "POST", clustersPath, body, "Idempotency-Key: k1")
	diff(t, "answer to a repetition", first.body, again.body)
	diff(t, "revision", "1", again.header.Get("Meshwright-Revision"))
	s.must(409, "POST", clustersPath, strings.Replace(body, "n1", "n2", 1), "Idempotency-Key: k1")
	s.must(409, "POST", clustersPath, body, "Idempotency-Key: k2")
	s.must(204, "DELETE", clustersPath+"/edge-1", "", "Idempotency-Key: k3")
	s.must(204, "DELETE", clustersPath+"/edge-1", "", "Idempotency-Key: k3")
	s.must(410, "POST", clustersPath, body, "Idempotency-Key: k1")
	for _, key := range []string{"", strings.Repeat("k", 201), "two words", "ümlaut"} {
		s.must(400, "POST", clustersPath, body, "Idempotency-Key: "+key)
	}
	tx := `{"operations":[{"method":"POST","path":"` + clustersPath + `","body":{"metadata":{"name":"t"}}}]}`
	diff(t, "repeated transaction", s.must(200, "POST", "/v2/transactions", tx, "Idempotency-Key: t1").body, s.must(200, "POST", "/v2/transactions", tx, "Idempotency-Key: t1").body)
}

// TestRepeatedWriteHasOldETag checks that a client that repeats a write receives the original write's ETag.
// With a newer ETag, the client could overwrite other clients' changes.
func TestRepeatedWriteHasOldETag(t *testing.T) {
	s := start(t)
	mine := clusterBody("mine")
	s.must(201, "POST", clustersPath, mine, "Idempotency-Key: k1")
	s.must(200, "PUT", edge1, mine, "Idempotency-Key: k2") // changes nothing
	s.must(200, "PUT", edge1, clusterBody("other"))
	for _, again := range []reply{
		s.must(201, "POST", clustersPath, mine, "Idempotency-Key: k1"),
		s.must(200, "PUT", edge1, mine, "Idempotency-Key: k2"),
	} {
		diff(t, "ETag of the answer that was lost", `"1"`, again.header.Get("ETag"))
		s.must(412, "PUT", edge1, mine, "If-Match: "+again.header.Get("ETag"))
	}
}

func TestStoreErrors(t *testing.T) {
	f := &faultyStore{}
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = f })
	unknown := `{"type":"urn:meshwright:problem:unavailable","title":"Service Unavailable","status":503,"outcome":"unknown",
		"detail":"the write may or may not have been applied: check the current state before you write again, or retry with the same Idempotency-Key"}`
	for _, c := range []struct {
		err    error
		status int
		want   string
	}{
		{intent.ErrUnknownOutcome, 503, unknown},
		{errors.New("dial 10.1.2.3:9019: no route to host"), 503, unknown}, // the response does not name the address
	} {
		f.propose = func() error { return c.err }
		diff(t, c.err.Error(), parse(t, c.want), s.must(c.status, "POST", clustersPath, `{"metadata":{"name":"edge-1"}}`).problem(t))
	}
}

// warnings returns the texts of the response's warnings, or nil if there are none.
func (r reply) warnings(t testing.TB) any {
	list, ok := r.member(t, "warnings").([]any)
	if !ok {
		return nil
	}
	for i, w := range list {
		if _, isText := w.(string); !isText { // EMCO's paths return only the text
			list[i] = r.namedWarnings(t)[i].String()
		}
	}
	return list
}

func (r reply) namedWarnings(t testing.TB) (warnings []warning.Warning) {
	parseInto(t, encode(t, r.member(t, "warnings")), &warnings)
	return warnings
}

// TestWarnings checks that every kind of write returns warnings, and that the status includes them until the
// cause is removed.
func TestWarnings(t *testing.T) {
	s := start(t)
	s.fleet()
	diff(t, "status of a sound fleet", parse(t, `[]`), s.must(200, "GET", urlOf(servicePath)+"/status", "").warnings(t))
	diff(t, "status of its cluster", parse(t, `[]`), s.must(200, "GET", edge1URL+"/status", "").warnings(t))

	const text = "this rule has no effect, because the service's authorization is open and allows all callers"
	said := []any{"rule web/read: " + text}
	open := strings.Replace(serviceBody, `"port"`, `"authorization":"open","port"`, 1)
	withDeletion := []any{said[0], "on acme/edge-1: " + pruningWarning}
	diff(t, "dry run", any(withDeletion), s.must(200, "PUT", servicePath+"?dryRun=true", open).warnings(t))
	diff(t, "updated", any(withDeletion), s.must(200, "PUT", servicePath+"?confirm=true", open, "Idempotency-Key: one").member(t, "warnings"))
	diff(t, "sent again", any(said), s.must(200, "PUT", servicePath, open, "Idempotency-Key: one").member(t, "warnings"))
	diff(t, "unchanged", any(said), s.must(200, "PUT", servicePath, open).warnings(t))
	diff(t, "dry run of the stored object", any(said), s.must(200, "PUT", servicePath+"?dryRun=true", open).warnings(t))
	diff(t, "transaction", any(said), s.must(200, "POST", "/v2/transactions", tx(op("PUT", servicePath, `,"body":`+open))).member(t, "warnings"))
	want := []any{map[string]any{"name": "RuleIgnored", "object": "rule/shop/production/basket/web/read", "subject": "rule shop/production/basket/web/read", "message": text}}
	for _, path := range []string{servicePath, accessPath, groupPath, edge1} {
		diff(t, "status of "+path, any(want), s.must(200, "GET", urlOf(path)+"/status", "").member(t, "warnings"))
	}

	mended := s.must(200, "PUT", servicePath, serviceBody)
	diff(t, "mended", any([]any{peerWarning}), mended.warnings(t))
	diff(t, "status of the fixed intent", parse(t, `[]`), s.must(200, "GET", urlOf(servicePath)+"/status", "").warnings(t))
	diff(t, "GET", nil, s.must(200, "GET", servicePath, "").warnings(t))
}

// TestWarningsAboutMissingObjects checks that a write warns about objects that can't be generated for some
// clusters, and that the number of warnings is bounded.
func TestWarningsAboutMissingObjects(t *testing.T) {
	s := start(t)
	s.fleet()
	r := s.must(200, "PUT", edge1+"?confirm=true", `{"metadata":{"name":"edge-1"},"spec":{"network":"n1"}}`)
	diff(t, "a lost gateway", any([]any{
		"service shop/production/basket on acme/edge-2: cluster acme/edge-1 has no east-west gateway address, so its instances are unreachable from this cluster: add an address to its gateways",
		"service shop/production/basket on acme/edge-1: this cluster has no east-west gateway, so clients on other clusters can't reach the service here: add an east-west gateway to the cluster record",
	}), r.warnings(t))

	var ops []string
	for i := range 120 {
		name := fmt.Sprintf("lone-%03d", i)
		ops = append(ops, op("PUT", servicesPath+"/"+name, `,"body":{"metadata":{"name":"`+name+`"},"spec":{"app":"lone","peers":"deny","appLabel":"a=b","serviceName":"`+name+`","port":1,"protocol":"TCP"}}`))
	}
	warnings := s.must(200, "POST", "/v2/transactions", tx(ops...)).warnings(t).([]any)
	if len(warnings) != 101 {
		t.Fatalf("%d warnings", len(warnings))
	}
	diff(t, "first", any("service lone-000: the service does not run on any cluster: add app lone to its group's placements"), warnings[0])
	diff(t, "last", any("and 20 more: see the status of each intent"), warnings[100])
}

// TestEachWarning checks each warning in the response to a create, a replace and a dry
// run, and in the status of the intent.
func TestEachWarning(t *testing.T) {
	const tcpPath = servicesPath + "/db"
	rule := func(name, spec string) string { return `{"metadata":{"name":"` + name + `"},"spec":` + spec + `}` }
	for _, test := range []struct {
		name             string
		before           []string // alternating collections and bodies
		collection, body string
		intent, message  string    // the expected warning
		other            [2]string // the intent and message of a second warning, if any
		names            []warning.Name
	}{
		{
			name:       "a service with no placement",
			collection: servicesPath,
			body:       `{"metadata":{"name":"lone"},"spec":{"app":"lone","peers":"deny","appLabel":"app=lone","serviceName":"lone","port":80,"protocol":"HTTP"}}`,
			intent:     servicesPath + "/lone",
			message:    "the service does not run on any cluster: add app lone to its group's placements",
			names:      []warning.Name{warning.AppNotPlaced},
		},
		{
			name:       "a client of a service with no placement",
			before:     []string{servicesPath, `{"metadata":{"name":"lone"},"spec":{"app":"lone","peers":"deny","appLabel":"app=lone","serviceName":"lone","port":80,"protocol":"HTTP"}}`},
			collection: servicesPath + "/lone/clients",
			body:       `{"metadata":{"name":"web"},"spec":{"app":"web","appLabel":"app=web","namespaces":[],"cidrs":[]}}`,
			intent:     servicesPath + "/lone",
			message:    "the service does not run on any cluster: add app lone to its group's placements",
			names:      []warning.Name{warning.AppNotPlaced},
		},
		{
			name: "ALLOW on a TCP service with HTTP fields",
			before: []string{
				servicesPath, `{"metadata":{"name":"db"},"spec":{"app":"basket","appLabel":"app=db","serviceName":"db","port":5432,"protocol":"TCP"}}`,
				tcpPath + "/clients", `{"metadata":{"name":"web"},"spec":{"app":"web","appLabel":"app=web","namespaces":[],"cidrs":[]}}`,
			},
			collection: tcpPath + "/clients/web/access-points",
			body:       `{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/rows/*"],"access":["GET"]}}`,
			intent:     tcpPath + "/clients/web/access-points/read",
			message:    "this rule allows nothing, because a TCP or TLS service has no methods or paths: set the service's protocol to HTTP if it uses HTTP, specify ports, or remove the limits on methods and paths",
			names:      []warning.Name{warning.AllowRuleEmpty},
		},
		{
			name:       "ALLOW on a TCP port with HTTP fields",
			before:     []string{servicesPath, `{"metadata":{"name":"db"},"spec":{"app":"basket","appLabel":"app=db","serviceName":"db","port":5432,"targetPort":5432,"protocol":"TCP"}}`, tcpPath + "/clients", `{"metadata":{"name":"web"},"spec":{"app":"web","appLabel":"app=web","namespaces":[],"cidrs":[]}}`},
			collection: tcpPath + "/clients/web/access-points",
			body:       `{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/rows/*"],"access":["GET"],"ports":[5432]}}`,
			intent:     tcpPath + "/clients/web/access-points/read",
			message:    "methods and paths have no effect on TCP and TLS ports, so every call is allowed on ports 5432",
			names:      []warning.Name{warning.AllowRuleWidened},
		},
		{
			name:       "a route that shadows another",
			before:     []string{servicePath + "/routing-rules", rule("narrow", `{"match":[{"path":{"prefix":"/v1/items"}}],"timeout":"1s"}`)},
			collection: servicePath + "/routing-rules",
			body:       rule("wide", `{"priority":10,"match":[{"path":{"prefix":"/v1"}}],"timeout":"2s"}`),
			intent:     servicePath + "/routing-rules/narrow",
			other:      [2]string{servicePath + "/routing-rules/wide", "route narrow is unreachable, because this route comes first and matches all of its calls"},
			message:    "this route is unreachable: route wide comes first and matches all of the same calls. Raise this route's priority, or make the other route more specific",
			names:      []warning.Name{warning.RouteUnreachable, warning.RouteShadowsOther},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := start(t)
			s.fleet()
			for i := 0; i < len(test.before); i += 2 {
				s.must(201, "POST", test.before[i], test.before[i+1])
			}
			var written struct{ Metadata struct{ Name string } }
			parseInto(t, test.body, &written)
			path, warnings := test.collection+"/"+written.Metadata.Name, [][2]string{{test.intent, test.message}}
			if test.other[0] != "" {
				warnings = append(warnings, test.other)
			}
			var said []any
			for _, w := range warnings {
				p := keyOf(w[0])
				said = append(said, p.Kind().Noun()+" "+p.Name()+": "+w[1])
			}
			diff(t, "dry run of POST", any(said), s.must(200, "POST", test.collection+"?dryRun=true", test.body).warnings(t))
			diff(t, "dry run of PUT", any(said), s.must(200, "PUT", path+"?dryRun=true", test.body).warnings(t))
			diff(t, "POST", any(said), s.must(201, "POST", test.collection, test.body).warnings(t))
			s.must(204, "DELETE", path, "")
			diff(t, "PUT", any(said), s.must(201, "PUT", path, test.body).warnings(t))
			for i, w := range warnings {
				want := []warning.Warning{warning.About(test.names[i], keyOf(w[0]), w[1])}
				diff(t, "status of "+w[0], want, s.must(200, "GET", urlOf(w[0])+"/status", "").namedWarnings(t))
			}
		})
	}
}

// TestDeletionWarnings checks that a deletion that affects who may call a service returns warnings, even though
// its response has no body.
func TestDeletionWarnings(t *testing.T) {
	s := start(t)
	s.fleet()
	r := s.must(204, "DELETE", accessPath, "")
	diff(t, "warnings", []string{
		`299 - "client web: the client has no allow rules, so all of its calls are refused: list its calls in allow, or remove allow to permit all calls"`,
	}, r.header.Values("Warning"))
	r = s.must(204, "DELETE", servicePath+"?cascade=true", "")
	diff(t, "warnings", []string{
		`299 - "on acme/edge-1: ` + pruningWarning + `"`,
		`299 - "on acme/edge-1, acme/edge-2: no intents would remain"`,
		`299 - "` + basketOpen + `"`,
	}, r.header.Values("Warning"))
}
