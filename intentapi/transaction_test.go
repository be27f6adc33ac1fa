package intentapi_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

func op(method, path string, rest ...string) string {
	return fmt.Sprintf(`{"method":%q,"path":%q%s}`, method, path, strings.Join(rest, ""))
}

func tx(ops ...string) string { return `{"operations":[` + strings.Join(ops, ",") + `]}` }

func TestTransaction(t *testing.T) {
	s := start(t, at("2026-01-02T03:04:05Z"))
	s.must(201, "POST", clustersPath, `{"metadata":{"name":"old"}}`)
	r := s.must(200, "POST", "/v2/transactions", tx(
		op("POST", clustersPath, `,"body":{"metadata":{"name":"new"}}`),
		op("POST", groupsPath, `,"body":{"metadata":{"name":"production"},"spec":{"namespace":"shop","placements":[{"appName":"a","clusters":[{"clusterProvider":"acme","cluster":"new"}]}]}}`),
		op("PUT", strings.Replace(tgPath, "intents/traffic", "intent/traffic", 1), `,"body":{"metadata":{"name":"traffic"}},"ifNoneMatch":"*"`),
		op("DELETE", clustersPath+"/old", `,"ifMatch":"\"1\""`),
	))
	stamp := `"resourceVersion":"2","generation":1,"createdAt":"2026-01-02T03:04:05Z","updatedAt":"2026-01-02T03:04:05Z"`
	diff(t, "answer", parse(t, `{"revision":2,"results":[
		{"path":"`+clustersPath+`/new","effect":"created","object":{"metadata":{"name":"new",`+stamp+`},"spec":{"trustDomain":"cluster.local","clusterDomain":"cluster.local","delivery":"both"}}},
		{"path":"`+groupPath+`","effect":"created","object":{"metadata":{"name":"production",`+stamp+`},"spec":{"namespace":"shop","placements":[{"app":"a","clusters":[{"clusterProvider":"acme","cluster":"new"}]}]}}},
		{"path":"`+tgPath+`","effect":"created","object":{"metadata":{"name":"traffic",`+stamp+`},"spec":{}}},
		{"path":"`+clustersPath+`/old","effect":"deleted"}]}`), r.decoded(t))
	cascade := s.must(200, "POST", "/v2/transactions", tx(op("DELETE", groupPath, `,"cascade":true`), op("PUT", clustersPath+"/new", `,"body":{"metadata":{"name":"new"}}`)))
	diff(t, "effects", parse(t, `[{"path":"`+groupPath+`","effect":"deleted"},"unchanged"]`),
		[]any{cascade.member(t, "results").([]any)[0], cascade.member(t, "results").([]any)[1].(map[string]any)["effect"]})
}

func TestInvalidTransactions(t *testing.T) {
	s := start(t)
	s.fleet()
	good := op("POST", clustersPath, `,"body":{"metadata":{"name":"edge-9"}}`)
	port := func(p string) string { return `,"body":` + strings.Replace(serviceBody, "8080", p, 1) }
	many := make([]string, intent.MaxOps+1)
	for i := range many {
		many[i] = good
	}
	for name, c := range map[string]struct {
		body string
		want any
	}{
		"form of the transaction": {`{"operations":[{"path":1,"color":"red"}]}`, problemJSON(400, shapeDetail,
			"/operations/0/color", "is not a known field", "/operations/0/method", "is missing", "/operations/0/path", "must be a string, got a number")},
		"no operation":     {tx(), problemJSON(400, shapeDetail, "/operations", "must contain 1 to 1000 operations, got 0")},
		"too many":         {tx(many...), problemJSON(400, shapeDetail, "/operations", "must contain 1 to 1000 operations, got 1001")},
		"wrong method":     {tx(good, op("PATCH", servicePath)), problemJSON(400, shapeDetail, "/operations/1/method", "must be POST, PUT or DELETE")},
		"missing body":     {tx(good, op("PUT", servicePath)), problemJSON(400, shapeDetail, "/operations/1/body", "is missing")},
		"superfluous body": {tx(good, op("DELETE", servicePath, `,"body":{}`)), problemJSON(400, shapeDetail, "/operations/1/body", "must be absent for a DELETE")},
		"condition":        {tx(good, op("DELETE", servicePath, `,"ifNoneMatch":"3"`)), problemJSON(400, shapeDetail, "/operations/1/ifNoneMatch", "must be * for a write")},
		"empty If-Match": {tx(good, op("PUT", clustersPath+"/edge-1", `,"body":{"metadata":{"name":"edge-1"}},"ifMatch":""`)), problemJSON(400, shapeDetail,
			"/operations/1/ifMatch", "must not be empty; send the ETag that you received when you read the object")},
		"no path": {tx(good, op("DELETE", "/v2/x")), problemJSON(400, shapeDetail, "/operations/1/path", `"/v2/x" is not an object path: see the OpenAPI document for the resource tree`)},
		"form of all bodies": {tx(op("PUT", servicePath, port(`true`)), good, op("PUT", servicePath, port(`[]`)), op("PUT", servicePath, port(`0`))), problemJSON(400, shapeDetail,
			"/operations/0/body/spec/port", "must be a whole number, got a boolean", "/operations/2/body/spec/port", "must be a whole number, got an array")},
		"values of all bodies": {tx(op("PUT", servicePath, port(`0`)), good, op("PUT", servicePath, port(`"70000"`))), problemJSON(422, "the transaction contains invalid objects",
			"/operations/0/body/spec/port", "must be from 1 to 65535, but is 0", "/operations/2/body/spec/port", "must be from 1 to 65535, but is 70000")},
		"absent": {tx(good, op("DELETE", servicesPath+"/x")), problemJSON(404, objectName(servicesPath+"/x")+": the service does not exist",
			"/operations/1/path", "the service does not exist")},
		"If-Match": {tx(good, op("DELETE", accessPath, `,"ifMatch":"1"`)), problemJSON(412, objectName(accessPath)+": If-Match: the object is at resourceVersion 7: read it again and repeat the change",
			"/operations/1/ifMatch", "If-Match: the object is at resourceVersion 7: read it again and repeat the change")},
		"unknown cluster": {
			tx(good, op("PUT", groupPath, `,"body":{"metadata":{"name":"production"},"spec":{"namespace":"shop","placements":[{"app":"a","clusters":[{"clusterProvider":"x","cluster":"y"}]}]}}`)),
			problemJSON(409, objectName(groupPath)+": a placement names a cluster that does not exist: register it first",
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
	s := start(t)
	ops := make([]string, intent.MaxOps)
	for i := range ops {
		ops[i] = op("POST", clustersPath, fmt.Sprintf(`,"body":{"metadata":{"name":"edge-%04d"}}`, i))
	}
	r := s.must(200, "POST", "/v2/transactions", tx(ops...))
	var got struct{ Results []json.RawMessage }
	if err := json.Unmarshal([]byte(r.body), &got); err != nil || len(got.Results) != intent.MaxOps || s.store.State().Revision() != 1 {
		t.Errorf("%d results at revision %s: %v", len(got.Results), s.store.State().Revision(), err)
	}
}
