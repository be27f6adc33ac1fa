package intentapi_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

func TestIdempotencyKey(t *testing.T) {
	s := start(t)
	body := `{"spec":{"network":"n1"}}`
	s.must(201, "PUT", edge1URL, body, "Idempotency-Key: k1")
	again := s.must(200, "PUT", edge1URL, body, "Idempotency-Key: k1")
	diff(t, "answer to a repetition", []any{"a request with this Idempotency-Key was already applied at revision 1"}, again.warnings(t))
	diff(t, "revision", "1", again.header.Get("Meshwright-Revision"))
	s.must(409, "PUT", edge1URL, strings.Replace(body, "n1", "n2", 1), "Idempotency-Key: k1")
	s.must(200, "DELETE", acmePrefix+"edge-1", "", "Idempotency-Key: k3")
	s.must(200, "DELETE", acmePrefix+"edge-1", "", "Idempotency-Key: k3")
	s.must(200, "PUT", edge1URL, body, "Idempotency-Key: k1")
	s.must(404, "GET", edge1URL, "")
	for _, key := range []string{"", strings.Repeat("k", 201), "two words", "ümlaut"} {
		s.must(400, "PUT", edge1URL, body, "Idempotency-Key: "+key)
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
		diff(t, c.err.Error(), parse(t, c.want), s.must(c.status, "PUT", acmePrefix+"edge-1", emptySpec).problem(t))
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
	s.patchSpec(edge1, `"delivery":"bundle"`)
	diff(t, "status of a sound fleet", parse(t, `[]`), s.must(200, "GET", servicePath+"/status", "").warnings(t))
	diff(t, "status of its cluster", parse(t, `[]`), s.must(200, "GET", edge1URL+"/status", "").warnings(t))

	const text = "this rule has no effect, because the service's authorization is open and allows all callers"
	said := []any{"rule web/read: " + text}
	open := strings.Replace(basketDocument(webEntry), `"port"`, `"authorization":"open","port"`, 1)
	withDeletion := []any{said[0], "on acme/edge-1: " + pruningWarning}
	diff(t, "dry run", any(withDeletion), s.must(200, "PUT", servicePath+"?dryRun=true", open).warnings(t))
	diff(t, "updated", any(withDeletion), s.must(200, "PUT", servicePath+"?confirm=true", open, "Idempotency-Key: one").warnings(t))
	diff(t, "sent again", []any{"a request with this Idempotency-Key was already applied at revision 9"},
		s.must(200, "PUT", servicePath+"?confirm=true", open, "Idempotency-Key: one").warnings(t))
	diff(t, "unchanged", any(said), s.must(200, "PUT", servicePath, open).warnings(t))
	diff(t, "dry run of the stored object", any(said), s.must(200, "PUT", servicePath+"?dryRun=true", open).warnings(t))
	diff(t, "apply", any(said), s.must(200, "POST", "/v2/apply", open).warnings(t))
	want := []any{map[string]any{"name": "RuleIgnored", "object": "rule/shop/production/basket/web/read", "subject": "rule shop/production/basket/web/read", "message": text}}
	for _, path := range []string{servicePath, accessPath, groupPath, edge1} {
		diff(t, "status of "+path, any(want), s.must(200, "GET", urlOf(path)+"/status", "").member(t, "warnings"))
	}

	mended := s.must(200, "PUT", servicePath, basketDocument(webEntry))
	diff(t, "mended", any([]any{peerWarning}), mended.warnings(t))
	diff(t, "status of the fixed intent", parse(t, `[]`), s.must(200, "GET", servicePath+"/status", "").warnings(t))
	diff(t, "GET", nil, s.must(200, "GET", servicePath, "").warnings(t))
}

// TestWarningsAboutMissingObjects checks that a write warns about objects that can't be generated for some
// clusters, and that the number of warnings is bounded.
func TestWarningsAboutMissingObjects(t *testing.T) {
	s := start(t)
	s.fleet()
	r := s.must(200, "PUT", edge1URL+"?confirm=true", `{"spec":{"network":"n1"}}`)
	diff(t, "a lost gateway", any([]any{
		"service shop/production/basket on acme/edge-2: cluster acme/edge-1 has no east-west gateway address, so its instances are unreachable from this cluster: add an address to its gateways",
		"service shop/production/basket on acme/edge-1: this cluster has no east-west gateway, so clients on other clusters can't reach the service here: add an east-west gateway to the cluster record",
	}), r.warnings(t))

	var documents []string
	for i := range 120 {
		name := fmt.Sprintf("lone-%03d", i)
		documents = append(documents, bodyAt(servicesPath+"/"+name, `"app":"lone","callsBetweenReplicas":"deny","labels":{"a":"b"},"serviceName":"`+name+`","port":1,"targetPort":"any","protocol":"TCP"`))
	}
	warnings := s.transact(200, "", documents...).warnings(t).([]any)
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
	for _, test := range []struct {
		name            string
		before          []string // alternating paths and bodies
		path, body      string
		intent, message string // the expected warning
		kind            warning.Name
	}{
		{
			name:    "a service with no placement",
			path:    servicesPath + "/lone",
			body:    `{"metadata":{"name":"lone"},"spec":{"app":"lone","callsBetweenReplicas":"deny","labels":{"app":"lone"},"serviceName":"lone","port":80,"targetPort":"any","protocol":"HTTP"}}`,
			intent:  servicesPath + "/lone",
			message: "the service does not run on any cluster: add app lone to its group's placements",
			kind:    warning.AppNotPlaced,
		},
		{
			name:    "a client of a service with no placement",
			before:  []string{servicesPath + "/lone", `{"spec":{"app":"lone","callsBetweenReplicas":"deny","labels":{"app":"lone"},"serviceName":"lone","port":80,"targetPort":"any","protocol":"HTTP"}}`},
			path:    servicesPath + "/lone/clients/web",
			body:    `{"app":"web","labels":{"app":"web"}}`,
			intent:  servicesPath + "/lone",
			message: "the service does not run on any cluster: add app lone to its group's placements",
			kind:    warning.AppNotPlaced,
		},
		{
			name:    "ALLOW on a TCP port with HTTP fields",
			before:  []string{tcpPath, `{"spec":{"app":"basket","labels":{"app":"db"},"serviceName":"db","port":5432,"targetPort":5432,"protocol":"TCP"}}`},
			path:    tcpPath + "/clients/web",
			body:    `{"labels":{"app":"web"},"allow":[{"name":"read","paths":["/rows/*"],"methods":["GET"],"ports":[5432]}]}`,
			intent:  tcpPath + "/clients/web/rules/read",
			message: "methods and paths have no effect on TCP and TLS ports, so every call is allowed on port 5432",
			kind:    warning.AllowRuleWidened,
		},
		{
			name:    "a route that shadows another",
			before:  []string{servicePath + "/routes/narrow", `{"match":[{"path":{"prefix":"/v1/items"}}],"timeout":"1s"}`},
			path:    servicePath + "/routes/wide",
			body:    `{"priority":10,"match":[{"path":{"prefix":"/v1"}}],"timeout":"2s"}`,
			intent:  servicePath + "/routes/narrow",
			message: "this route is unreachable: route wide comes first and matches all of the same calls. Raise this route's priority, or make the other route more specific",
			kind:    warning.RouteUnreachable,
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := start(t)
			s.fleet()
			for i := 0; i < len(test.before); i += 2 {
				s.must(201, "PUT", test.before[i], test.before[i+1])
			}
			p := keyOf(test.intent)
			said := []any{p.Kind().Noun() + " " + p.Name() + ": " + test.message}
			diff(t, "dry run of PUT", any(said), s.must(200, "PUT", test.path+"?dryRun=true", test.body).warnings(t))
			diff(t, "create", any(said), s.must(201, "PUT", test.path, test.body).warnings(t))
			s.must(200, "DELETE", test.path, "")
			diff(t, "create again", any(said), s.must(201, "PUT", test.path, test.body).warnings(t))
			diff(t, "status", []warning.Warning{warning.About(test.kind, p, test.message)}, s.warningsAndProblems(urlOf(test.intent)))
		})
	}
}

// warningsAndProblems returns the warnings in an intent's status, followed by its distinct problems.
func (s *server) warningsAndProblems(path string) []warning.Warning {
	status := s.intentStatus(path)
	for _, d := range status.Clusters {
		for _, p := range d.Problems {
			status.Warnings = append(status.Warnings, warning.About(p.Name, p.Intent, p.Message))
		}
	}
	return slices.Compact(status.Warnings)
}

// TestDeletionWarnings checks that a deletion that affects who may call a service returns warnings.
func TestDeletionWarnings(t *testing.T) {
	s := start(t)
	s.fleet()
	s.patchSpec(edge1, `"delivery":"bundle"`)
	r := s.must(200, "DELETE", servicePath+"?cascade=true", "")
	diff(t, "warnings", []any{
		"on acme/edge-1: " + pruningWarning,
		"on acme/edge-1, acme/edge-2: no intents would remain",
		basketOpen,
	}, r.warnings(t))
}
