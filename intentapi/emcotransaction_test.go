package intentapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
)

// An operation is one operation in the body of POST /v2/transactions.
type operation struct {
	Method      string  `json:"method"`
	Path        string  `json:"path"`
	Body        any     `json:"body,omitempty"`
	IfMatch     *string `json:"ifMatch,omitempty"`
	IfNoneMatch string  `json:"ifNoneMatch,omitempty"`
	Cascade     bool    `json:"cascade,omitempty"`
}

// An emcoObject is an object in the EMCO adapter's format.
type emcoObject struct {
	Metadata emcoMetadata `json:"metadata"`
	Spec     emcoSpec     `json:"spec,omitempty"`
}

type emcoMetadata struct {
	Name            string `json:"name"`
	ResourceVersion string `json:"resourceVersion,omitempty"`
	Generation      int    `json:"generation,omitempty"`
	CreatedAt       string `json:"createdAt,omitempty"`
	UpdatedAt       string `json:"updatedAt,omitempty"`
}

// emcoSpec is a map, so that tests can send aliases and values of the wrong type.
type emcoSpec = map[string]any

func named(name string, spec emcoSpec) emcoObject {
	return emcoObject{Metadata: emcoMetadata{Name: name}, Spec: spec}
}

type transactionResponse struct {
	Revision intent.Revision
	Results  []operationResult
	Warnings []string
}

type operationResult struct {
	Path   string
	Effect intent.Effect
	Object *emcoObject
}

// transactionBody returns the body of a transaction.
func transactionBody(t testing.TB, operations ...operation) string {
	t.Helper()
	return encode(t, map[string][]operation{"operations": append([]operation{}, operations...)})
}

// commitOperations sends a confirmed transaction that must succeed.
func (s *server) commitOperations(operations []operation, headers ...string) (done transactionResponse) {
	s.t.Helper()
	decoder := json.NewDecoder(strings.NewReader(s.must(200, "POST", "/v2/transactions?confirm=true", transactionBody(s.t, operations...), headers...).body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&done); err != nil {
		s.t.Fatal(err)
	}
	return done
}

// groupOn returns the spec of a group that places one app on a cluster. appField is the spelling of the field app.
func groupOn(appField, provider, cluster string) emcoSpec {
	return emcoSpec{"namespace": "shop", "placements": []any{emcoSpec{appField: "a", "clusters": []any{emcoSpec{"clusterProvider": provider, "cluster": cluster}}}}}
}

func TestTransaction(t *testing.T) {
	const now = "2026-01-02T03:04:05Z"
	s := start(t, at(now))
	s.must(201, "POST", adapterClusters, encode(t, named("old", nil)))
	created := func(name string, spec emcoSpec) *emcoObject {
		return &emcoObject{Metadata: emcoMetadata{Name: name, ResourceVersion: "2", Generation: 1, CreatedAt: now, UpdatedAt: now}, Spec: spec}
	}
	cluster := created("new", emcoSpec{"trustDomain": "cluster.local", "clusterDomain": "cluster.local", "delivery": "both"})

	diff(t, "the response", transactionResponse{Revision: 2, Results: []operationResult{
		{adapterClusters + "/new", intent.Created, cluster},
		{emcoGroupPath, intent.Created, created("production", groupOn("app", "acme", "new"))},
		{emcoTrafficPath, intent.Created, created("traffic", emcoSpec{})},
		{adapterClusters + "/old", intent.Deleted, nil},
	}}, s.commitOperations([]operation{
		{Method: "POST", Path: adapterClusters, Body: named("new", nil)},
		{Method: "POST", Path: emcoGroupsPath, Body: named("production", groupOn("appName", "acme", "new"))},
		{Method: "PUT", Path: emcoGroupPath + "/traffic-group-intent/traffic", Body: named("traffic", nil), IfNoneMatch: "*"},
		{Method: "DELETE", Path: adapterClusters + "/old", IfMatch: new(`"1"`)},
	}))

	diff(t, "the results of a cascade", []operationResult{{emcoGroupPath, intent.Deleted, nil}, {adapterClusters + "/new", intent.Unchanged, cluster}},
		s.commitOperations([]operation{
			{Method: "DELETE", Path: emcoGroupPath, Cascade: true},
			{Method: "PUT", Path: adapterClusters + "/new", Body: named("new", nil)},
		}).Results)
}

func TestInvalidTransactions(t *testing.T) {
	s := start(t)
	s.fleet()
	good := operation{Method: "POST", Path: adapterClusters, Body: named("edge-9", nil)}
	withPort := func(port any) operation {
		spec := emcoSpec{"app": "basket", "appLabel": "app=basket", "serviceName": "basket", "port": port, "protocol": "HTTP"}
		return operation{Method: "PUT", Path: adapterService, Body: named("basket", spec)}
	}
	afterGood := func(second operation) string { return transactionBody(t, good, second) }
	const outdated = "If-Match: the object is at resourceVersion 7: read it again and repeat the change"

	for name, c := range map[string]struct {
		body string
		want any
	}{
		"form of the transaction": {
			`{"operations":[{"path":1,"color":"red"}]}`,
			problemJSON(400, shapeDetail, "/operations/0/color", "is not a known field", "/operations/0/method", "is missing", "/operations/0/path", "must be a string, got a number"),
		},
		"no operation": {
			transactionBody(t),
			problemJSON(400, shapeDetail, "/operations", "must contain 1 to 1000 operations, got 0"),
		},
		"too many": {
			transactionBody(t, slices.Repeat([]operation{good}, intent.MaxOps+1)...),
			problemJSON(400, shapeDetail, "/operations", "must contain 1 to 1000 operations, got 1001"),
		},
		"wrong method": {
			afterGood(operation{Method: "PATCH", Path: adapterService}),
			problemJSON(400, shapeDetail, "/operations/1/method", "must be POST, PUT or DELETE"),
		},
		"missing body": {
			afterGood(operation{Method: "PUT", Path: adapterService}),
			problemJSON(400, shapeDetail, "/operations/1/body", "is missing"),
		},
		"superfluous body": {
			afterGood(operation{Method: "DELETE", Path: adapterService, Body: struct{}{}}),
			problemJSON(400, shapeDetail, "/operations/1/body", "must be absent for a DELETE"),
		},
		"condition": {
			afterGood(operation{Method: "DELETE", Path: adapterService, IfNoneMatch: "3"}),
			problemJSON(400, shapeDetail, "/operations/1/ifNoneMatch", "must be * for a write"),
		},
		"empty If-Match": {
			afterGood(operation{Method: "PUT", Path: edge1, Body: named("edge-1", nil), IfMatch: new("")}),
			problemJSON(400, shapeDetail, "/operations/1/ifMatch", "must not be empty; send the ETag that you received when you read the object"),
		},
		"no path": {
			afterGood(operation{Method: "DELETE", Path: "/v2/x"}),
			problemJSON(400, shapeDetail, "/operations/1/path", `"/v2/x" is not an object path: see the OpenAPI document for the resource tree`),
		},
		"form of all bodies": {
			transactionBody(t, withPort(true), good, withPort([]int{}), withPort(0)),
			problemJSON(400, shapeDetail, "/operations/0/body/spec/port", "must be a whole number, got a boolean", "/operations/2/body/spec/port", "must be a whole number, got an array"),
		},
		"values of all bodies": {
			transactionBody(t, withPort(0), good, withPort("70000")),
			problemJSON(422, "the transaction contains invalid objects",
				"/operations/0/body/spec/port", "must be from 1 to 65535, but is 0", "/operations/2/body/spec/port", "must be from 1 to 65535, but is 70000"),
		},
		"absent": {
			afterGood(operation{Method: "DELETE", Path: adapterServices + "/x"}),
			problemJSON(404, "service shop/production/x: the service does not exist", "/operations/1/path", "the service does not exist"),
		},
		"If-Match": {
			afterGood(operation{Method: "DELETE", Path: adapterAccess, IfMatch: new("1")}),
			problemJSON(412, objectName(adapterAccess)+": "+outdated, "/operations/1/ifMatch", outdated),
		},
		"unknown cluster": {
			afterGood(operation{Method: "PUT", Path: adapterGroup, Body: named("production", groupOn("app", "x", "y"))}),
			problemJSON(409, "group shop/production: a placement names a cluster that does not exist: register it first",
				"/operations/1/body/spec/placements/0/clusters/0", "cluster x/y not found"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			before := s.store.State()
			diff(t, "problem", c.want, s.do("POST", "/v2/transactions", c.body).problem(t))
			if s.store.State() != before {
				t.Error("the store changed")
			}
		})
	}
}

// TestTransactionSize sends a transaction with the maximum number of operations.
func TestTransactionSize(t *testing.T) {
	operations := make([]operation, intent.MaxOps)
	for i := range operations {
		operations[i] = operation{Method: "POST", Path: adapterClusters, Body: named(fmt.Sprintf("edge-%04d", i), nil)}
	}
	done := start(t).commitOperations(operations)
	diff(t, "the number of results", intent.MaxOps, len(done.Results))
	diff(t, "the revision", intent.Revision(1), done.Revision)
}

// FuzzTransaction checks that a transaction is either previewed, or rejected with a reason and with field pointers into
// its operations.
func FuzzTransaction(f *testing.F) {
	s := start(f)
	s.fleet()
	examples := asMap(asMap(s.openapi.tree["components"])["examples"])
	f.Add(encode(f, asMap(examples["Transaction"])["value"]))
	f.Add(transactionBody(f, operation{Method: "DELETE", Path: tgPath, Cascade: true}, operation{Method: "DELETE", Path: adapterClient}))
	f.Add(transactionBody(f,
		operation{Method: "POST", Path: adapterClusters, Body: named("-", nil)},
		operation{Method: "DELETE", Path: "//", IfMatch: new(`"1",*`), Cascade: true}))
	f.Fuzz(func(t *testing.T, body string) {
		request, w := httptest.NewRequestWithContext(t.Context(), "POST", "/v2/transactions?dryRun=true", strings.NewReader(body)), httptest.NewRecorder()
		request.Header.Set("Content-Type", "application/json")
		if s.handler.ServeHTTP(w, request); w.Code == http.StatusOK {
			return
		}
		var p problem.Problem
		if parseInto(t, w.Body.String(), &p); w.Code/100 != 4 || p.Detail == "" {
			t.Fatalf("status %d: %s", w.Code, w.Body)
		}
		for _, v := range p.Errors {
			isMalformed := w.Code == http.StatusBadRequest && (v.Field == "" || v.Field[0] == '/')
			if v.Message == "" || !isMalformed && !strings.HasPrefix(v.Field, "/operations/") {
				t.Fatalf("status %d with the violation %+v", w.Code, v)
			}
		}
	})
}
