package intentapi_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/raftstore"
)

// startWithAccess starts an API that authenticates callers, with the fleet that all
// tests use, and a caller for each role.
func startWithAccess(t *testing.T, configure ...func(*intentapi.Config, *raftstore.Config)) (s *server, issuer *accesstest.Issuer) {
	t.Helper()
	issuer = accesstest.NewIssuer(t)
	s = start(t, append([]func(*intentapi.Config, *raftstore.Config){func(c *intentapi.Config, _ *raftstore.Config) {
		verifier, err := access.New(access.Config{
			Issuers: []string{issuer.URL}, Audiences: []string{accesstest.Audience}, Admins: []string{issuer.URL + "#root"},
			Logger: slog.New(slog.DiscardHandler), Now: time.Now,
		})
		if err != nil {
			t.Fatal(err)
		}
		c.Access = verifier
	}}, configure...)...)
	root := s.withToken(issuer.Token("root"))
	root.fleet()
	for name, role := range map[string]string{
		"viewer": `"viewer","project":"shop"`, "viewer-elsewhere": `"viewer","project":"bank"`, "viewer-everywhere": `"viewer","project":"*"`,
		"editor": `"editor","project":"shop"`, "editor-elsewhere": `"editor","project":"bank"`, "editor-everywhere": `"editor","project":"*"`,
		"installer": `"installer","cluster":"acme/edge-1"`, "installer-elsewhere": `"installer","cluster":"acme/edge-2"`,
		"edge": `"edge","cluster":"acme/edge-1"`, "edge-elsewhere": `"edge","cluster":"acme/edge-2"`,
		"admin": `"admin"`,
	} {
		root.must(201, "POST", "/v2/role-bindings", `{"metadata":{"name":"`+name+`"},"spec":{"role":`+role+`,"subjects":[{"user":"`+issuer.URL+"#"+name+`"}]}}`)
	}
	return s, issuer
}

// callers are the callers that startWithAccess gives a role, and others without one.
var callers = []string{
	"viewer", "viewer-elsewhere", "viewer-everywhere", "editor", "editor-elsewhere", "editor-everywhere",
	"installer", "installer-elsewhere", "edge", "edge-elsewhere", "admin", "stranger",
}

// TestRoles sends every request of the OpenAPI document as every caller. A caller gets
// the same status as an admin, or a 403. testdata/roles.txt has who may do what.
func TestRoles(t *testing.T) {
	s, issuer := startWithAccess(t)
	tokens := map[string]string{}
	for _, name := range callers {
		tokens[name] = issuer.Token(name)
	}
	root := s.withToken(issuer.Token("root"))
	var table strings.Builder
	paths := s.openapi.tree["paths"].(map[string]any)
	for _, template := range slices.Sorted(maps.Keys(paths)) {
		operations := paths[template].(map[string]any)
		for _, method := range slices.Sorted(maps.Keys(operations)) {
			path, body := s.openapi.example(operations[method].(map[string]any), template, method)
			method = strings.ToUpper(method)
			root.status(method, path, body) // the first request may change the result of the next ones
			want := root.status(method, path, body)
			var allowed []string
			for _, name := range callers {
				switch got := s.withToken(tokens[name]).status(method, path, body); got {
				case want:
					allowed = append(allowed, name)
				case http.StatusForbidden:
				default:
					t.Errorf("%s %s as %s: %d, want %d or 403", method, path, name, got, want)
				}
			}
			switch got := s.status(method, path, body); got {
			case want:
				allowed = append(allowed, "anybody")
			case http.StatusUnauthorized:
			default:
				t.Errorf("%s %s without a credential: %d, want %d or 401", method, path, got, want)
			}
			fmt.Fprintf(&table, "%s %s\n\t%s\n", method, template, strings.Join(allowed, " "))
		}
	}
	const file = "testdata/roles.txt"
	golden.Check(t, file, table.String())
}

// TestOperationsStateRoles checks that every operation of the OpenAPI document has
// x-roles, and that only the expected ones are public.
func TestOperationsStateRoles(t *testing.T) {
	s := start(t)
	open := []string{}
	for template, operations := range s.openapi.tree["paths"].(map[string]any) {
		for method, operation := range operations.(map[string]any) {
			security, stated := operation.(map[string]any)["security"].([]any)
			if roles, _ := operation.(map[string]any)["x-roles"].([]any); (len(roles) == 0) != stated || len(security) > 0 {
				t.Errorf("%s %s must state either x-roles or an empty security", method, template)
			}
			if stated {
				open = append(open, template)
			}
		}
	}
	slices.Sort(open)
	diff(t, "for anybody", []string{"/docs", "/healthz", "/openapi.json", "/openapi.yaml", "/readyz"}, open)
}

// status sends a request and returns the status of the response. A refusal must give a
// reason.
func (s *server) status(method, path, body string) int {
	s.t.Helper()
	resp, err := s.open(s.t.Context(), method, path, body)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden {
		var problem map[string]any
		if err := json.NewDecoder(resp.Body).Decode(&problem); err != nil || problem["detail"] == "" {
			s.t.Errorf("%s %s: %d without a reason: %v", method, path, resp.StatusCode, err)
		}
	}
	return resp.StatusCode
}

// example makes a request of an operation from the examples in the OpenAPI document,
// for the fleet that all tests use. It is a dry run if the operation has one.
func (c *openapiChecker) example(operation map[string]any, template, method string) (path, body string) {
	path = strings.NewReplacer("{provider}", "acme", "{cluster}", "edge-1", "{project}", "shop", "{compositeApp}", "store", "{version}", "v1",
		"{group}", "production", "{tg}", "traffic", "{inbound}", "basket", "{client}", "web", "{ap}", "read", "{binding}", "viewer",
		"{", "", "}", "").Replace(template)
	name := path[strings.LastIndexByte(path, '/')+1:]
	parameters, _ := operation["parameters"].([]any)
	for _, p := range parameters {
		if p, _ := c.resolve(p); p["name"] == "dryRun" {
			path += "?dryRun=true"
		}
	}
	if operation["requestBody"] == nil {
		return path, ""
	}
	request, _ := c.resolve(operation["requestBody"])
	media, ok := request["content"].(map[string]any)["application/json"].(map[string]any)
	if !ok {
		return path, ""
	}
	_, schema := c.resolve(media["schema"])
	examples, _ := media["examples"].(map[string]any)
	if method == "put" {
		examples = c.tree["components"].(map[string]any)["examples"].(map[string]any)
		examples = map[string]any{"": examples[schema[strings.LastIndexByte(schema, '/')+1:]]}
	}
	if len(examples) == 0 {
		return path, "{}"
	}
	example, _ := c.resolve(examples[slices.Sorted(maps.Keys(examples))[0]])
	value := example["value"]
	if object := maps.Clone(value.(map[string]any)); method == "put" && object["metadata"] != nil {
		object["metadata"] = map[string]any{"name": name}
		value = object
	}
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // it was JSON
	}
	return path, string(text)
}
