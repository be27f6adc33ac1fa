package intentapi_test

import (
	"bytes"
	"fmt"
	"mime/multipart"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// postForm sends a body as emcoctl does if the document names a file.
func (s *server) postForm(path, body string) reply {
	s.t.Helper()
	var form bytes.Buffer
	w := multipart.NewWriter(&form)
	file, err := w.CreateFormFile("file", "filename")
	if err == nil {
		_, err = file.Write([]byte("a kubeconfig"))
	}
	if err == nil {
		err = w.WriteField("metadata", body)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	w.Close()
	return s.do("POST", path, form.String(), "Content-Type: "+w.FormDataContentType())
}

// The URLs of objects whose names have qualifiers.
const (
	emcoGroupsPath   = "/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups"
	emcoGroupPath    = emcoGroupsPath + "/production"
	emcoTrafficPath  = emcoGroupPath + "/traffic-group-intents/traffic"
	emcoServicesPath = emcoTrafficPath + "/inbound-intents"
	emcoServicePath  = emcoServicesPath + "/basket"
	cloudsPath       = "/v2/projects/shop/logical-clouds"
	intentsPath      = emcoGroupPath + "/generic-placement-intents"
	appIntentPath    = intentsPath + "/placement/app-intents"
)

// emcoGroup creates a group and its prerequisites as emcoctl does: one document at a time, in the order of
// EMCO's files.
func (s *server) emcoGroup() {
	s.t.Helper()
	post := func(path, body string) { s.t.Helper(); s.must(201, "POST", path, body) }
	post("/v2/projects", `{"metadata":{"name":"shop"}}`)
	post("/v2/cluster-providers", `{"metadata":{"name":"acme","description":"test"}}`)
	for _, name := range []string{"edge-1", "edge-2"} {
		if r := s.postForm(adapterClusters, `{"metadata":{"name":"`+name+`"}}`); r.status != 201 {
			s.t.Fatalf("create cluster %s: %d %s", name, r.status, r.body)
		}
		post(adapterClusters+"/"+name+"/labels", `{"metadata":{"name":""},"clusterLabel":"core"}`)
	}
	post(adapterClusters+"/edge-1/kv-pairs", `{"metadata":{"name":"istio"},"spec":{"kv":[{"istioIngressGatewayAddress":"192.0.2.1"}]}}`)
	post(cloudsPath, `{"metadata":{"name":"lc"},"spec":{"namespace":"shop","user":{"userName":"u","type":"certificate"}}}`)
	post(cloudsPath+"/lc/cluster-references", `{"metadata":{"name":"r"},"spec":{"clusterProvider":"acme","cluster":"edge-1","loadbalancerIp":"0.0.0.0"}}`)
	post("/v2/projects/shop/composite-apps", `{"metadata":{"name":"store"},"spec":{"compositeAppVersion":"v1"}}`)
	post(emcoGroupsPath, `{"metadata":{"name":"production"},"spec":{"compositeProfile":"p","version":"r1","logicalCloud":"lc","overrideValues":[{"app":"web","values":{"a":"b"}}]}}`)
	post(emcoGroupPath+"/intents", `{"metadata":{"name":"i"},"spec":{"intent":{"genericPlacementIntent":"placement","dtc":"traffic"}}}`)
	post(intentsPath, `{"metadata":{"name":"placement"}}`)
	post(appIntentPath, `{"metadata":{"name":"basket-placement"},"spec":{"app":"basket","intent":{"allOf":[{"clusterProvider":"acme","clusterLabel":"core"}]}}}`)
	post(appIntentPath, `{"metadata":{"name":"web-placement"},"spec":{"app":"web","intent":{"allOf":[{"clusterProvider":"acme","cluster":"edge-1"}],"anyOf":[{"clusterProvider":"acme","clusterLabel":"core"},{"clusterProvider":"acme","cluster":"edge-2"}]}}}`)
	post(emcoGroupPath+"/traffic-group-intents", `{"metadata":{"name":"traffic"}}`)
	post(emcoServicesPath, adapterServiceBody)
}

// TestEMCOForms checks that writes from EMCO's clients are stored in the group, that the group can be read in
// both EMCO's form and ours, and that a write in either form is visible in the other.
func TestEMCOForms(t *testing.T) {
	s := start(t)
	s.emcoGroup()
	spec := func(path string) any { return s.must(200, "GET", path, "").member(t, "spec") }
	diff(t, "group", parse(t, `{"namespace":"shop","logicalCloud":"lc","placements":[
		{"app":"basket","placementIntent":"placement/basket-placement","clusters":[{"clusterProvider":"acme","clusterLabel":"core"}]},
		{"app":"web","placementIntent":"placement/web-placement","clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]}]}`), spec(emcoGroupPath))
	diff(t, "app intents", parse(t, `[
		{"metadata":{"name":"basket-placement"},"spec":{"app":"basket","intent":{"allOf":[{"clusterProvider":"acme","clusterLabel":"core"}]}}},
		{"metadata":{"name":"web-placement"},"spec":{"app":"web","intent":{"allOf":[{"clusterProvider":"acme","cluster":"edge-1"}]}}}]`),
		s.must(200, "GET", appIntentPath, "").decoded(t))
	diff(t, "labels", parse(t, `[{"clusterLabel":"core"}]`), s.must(200, "GET", adapterClusters+"/edge-1/labels", "").decoded(t))
	for _, path := range []string{"/v2/projects/shop", "/v2/cluster-providers/acme", "/v2/projects/shop/composite-apps/store/v1", intentsPath + "/placement", adapterClusters + "/edge-1/labels/core"} {
		s.must(200, "GET", path, "")
	}
	s.must(404, "GET", "/v2/projects/other", "")

	// A PUT in EMCO's form keeps the placements, whereas a PUT in our form replaces them.
	s.must(200, "PUT", emcoGroupPath, `{"metadata":{"name":"production","description":"new"},"spec":{"compositeProfile":"p","version":"r1","logicalCloud":"lc"}}`)
	if got := spec(emcoGroupPath).(map[string]any)["placements"].([]any); len(got) != 2 {
		t.Errorf("after a PUT in EMCO's form: placements %v", got)
	}
	s.must(200, "PUT", emcoGroupPath, `{"metadata":{"name":"production"},"spec":{"namespace":"shop","placements":[{"app":"basket","selector":{"matchLabels":{"core":""}}}]}}`)
	diff(t, "app intents of a placement without a name", parse(t, `[{"metadata":{"name":"basket"},"spec":{"app":"basket","intent":{"allOf":[
		{"clusterProvider":"acme","cluster":"edge-1"},{"clusterProvider":"acme","cluster":"edge-2"}]}}}]`),
		s.must(200, "GET", intentsPath+"/placements/app-intents", "").decoded(t))
	s.must(404, "GET", appIntentPath+"/basket-placement", "")

	// EMCO's clients can take over such a placement, and remove it.
	body := `{"metadata":{"name":"b"},"spec":{"app":"basket","intent":{"allOf":[{"clusterProvider":"acme","cluster":"edge-2"}]}}}`
	s.must(201, "POST", appIntentPath, body)
	s.must(409, "POST", appIntentPath, body)
	s.must(200, "PUT", appIntentPath+"/b", body)
	s.must(409, "POST", intentsPath+"/second/app-intents", body)
	s.must(204, "DELETE", appIntentPath+"/b", "")
	diff(t, "group without placements", parse(t, `{"namespace":"shop"}`), spec(emcoGroupPath))
}

// TestEMCODelete deletes everything as emcoctl does, from the last document to the first.
func TestEMCODelete(t *testing.T) {
	s := start(t)
	s.emcoGroup()
	s.must(409, "DELETE", "/v2/projects/shop", "")
	for _, path := range []string{
		emcoServicePath, emcoTrafficPath, appIntentPath + "/web-placement", appIntentPath + "/basket-placement", intentsPath + "/placement", emcoGroupPath + "/intents/i", emcoGroupPath,
		"/v2/projects/shop/composite-apps/store/v1", cloudsPath + "/lc/cluster-references/r", cloudsPath + "/lc",
		adapterClusters + "/edge-2/labels/core", adapterClusters + "/edge-1/labels/core", adapterClusters + "/edge-2", adapterClusters + "/edge-1", "/v2/cluster-providers/acme", "/v2/projects/shop",
	} {
		s.must(204, "DELETE", path, "")
	}
}

// TestEMCORejections checks the responses to EMCO's clients for unsupported resources.
func TestEMCORejections(t *testing.T) {
	s := start(t)
	s.emcoGroup()
	for _, test := range []struct {
		status             int
		method, path, body string
		want               string
	}{
		{404, "POST", "/v2/projects/shop/composite-apps/store/v1/apps", `{}`, "does not install apps"},
		{404, "POST", emcoGroupPath + "/instantiate", `{}`, "take effect as soon as they are written"},
		{404, "POST", "/v2/controllers", `{}`, "does not call EMCO's controllers"},
		{404, "POST", adapterClusters + "/edge-9/labels", `{"clusterLabel":"core"}`, "does not exist"},
		{409, "POST", adapterClusters + "/edge-1/labels", `{"clusterLabel":"core"}`, "already exists"},
		{422, "POST", adapterClusters + "/edge-1/labels", `{"clusterLabel":"a b"}`, "label key"},
		{422, "PUT", appIntentPath + "/x", `{"metadata":{"name":"y"},"spec":{"app":"a","intent":{}}}`, "does not match the name in the path"},
		{422, "POST", appIntentPath, `{"metadata":{"name":"y"},"spec":{"app":"a","intent":{}}}`, "selects no cluster"},
		{422, "POST", appIntentPath, `{"metadata":{"name":"y"},"spec":{"app":"a","intent":{"anyOf":[{"clusterProvider":"acme","clusterLabel":"none"}]}}}`, "no cluster has any of these labels"},
		{409, "POST", appIntentPath, `{"metadata":{"name":"y"},"spec":{"app":"web","intent":{"allOf":[{"clusterProvider":"acme","cluster":"edge-1"}]}}}`, "already places app web"},
		{409, "POST", emcoGroupsPath, `{"metadata":{"name":"x"},"spec":{"compositeProfile":"p","version":"r1","logicalCloud":"none"}}`, "create its logical cloud first"},
		{404, "DELETE", adapterClusters + "/edge-1/labels/none", "", "does not exist"},
		{400, "POST", emcoServicesPath, `{"metadata":{"name":"x"},"spec":{"app":"a","appLabel":"a=b","serviceName":"x","port":80,"protocol":"TCP","edgeCNF":"sdewan"}}`, "edgeCNF"},
	} {
		if r := s.do(test.method, test.path, test.body); r.status != test.status || !strings.Contains(r.body, test.want) {
			t.Errorf("%s %s %s: %d, want %d with %q: %s", test.method, test.path, test.body, r.status, test.status, test.want, r.body)
		}
	}
}

// TestEMCOTransaction checks that parts of objects can be written in the same transaction as the objects
// themselves, and that each operation sees the effects of the previous operations.
func TestEMCOTransaction(t *testing.T) {
	s := start(t)
	body := `{"operations":[
		{"method":"POST","path":"` + adapterClusters + `/edge-1","body":{"metadata":{"name":"edge-1"}}},
		{"method":"PUT","path":"` + adapterClusters + `/edge-1/labels/core","body":{"clusterLabel":"core"}},
		{"method":"POST","path":"` + adapterClusters + `/edge-1/kv-pairs","body":{"istioIngressGatewayAddress":"192.0.2.1"}},
		{"method":"PUT","path":"` + cloudsPath + `/lc","body":{"metadata":{"name":"lc"},"spec":{"level":"0"}}},
		{"method":"PUT","path":"` + emcoGroupPath + `","body":{"metadata":{"name":"production"},"spec":{"compositeProfile":"p","version":"r1","logicalCloud":"lc"}}},
		{"method":"PUT","path":"` + appIntentPath + `/web","body":{"metadata":{"name":"web"},"spec":{"app":"web","intent":{"anyOf":[{"clusterProvider":"acme","clusterLabel":"core"}]}}}}]}`
	body = strings.Replace(body, `"method":"POST","path":"`+adapterClusters+`/edge-1","body"`, `"method":"PUT","path":"`+adapterClusters+`/edge-1","body"`, 1)
	first := s.must(200, "POST", "/v2/transactions", body)
	if !strings.Contains(first.body, "assumes the first one, acme/edge-1") {
		t.Errorf("no warning of the choice: %s", first.body)
	}
	diff(t, "group", parse(t, `{"namespace":"default","logicalCloud":"lc","placements":[{"app":"web","placementIntent":"placement/web","clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]}]}`),
		s.must(200, "GET", emcoGroupPath, "").member(t, "spec"))

	refused := `{"operations":[{"method":"PUT","path":"` + appIntentPath + `/x","body":{"metadata":{"name":"x"},"spec":{"app":"x","intent":{}}}}]}`
	if r := s.do("POST", "/v2/transactions", refused); r.status != http.StatusUnprocessableEntity || !strings.Contains(r.body, `"/operations/0/body/spec/intent"`) {
		t.Errorf("an app intent without a cluster: %d %s", r.status, r.body)
	}
}

// TestEMCOTransactionConditions checks that operations on parts of objects honor the client's preconditions,
// and never overwrite a concurrent write.
func TestEMCOTransactionConditions(t *testing.T) {
	s := start(t)
	s.emcoGroup()
	const body = `,"body":{"metadata":{"name":"production"},"spec":{"compositeProfile":"p","version":"r1","logicalCloud":"lc"}}`
	s.must(412, "POST", "/v2/transactions", tx(op("PUT", emcoGroupPath, body, `,"ifNoneMatch":"*"`)))
	s.must(412, "POST", "/v2/transactions", tx(op("PUT", adapterClusters+"/edge-1/labels/new", `,"body":{"clusterLabel":"new"},"ifMatch":"\"1\""`)))

	const writers = 8
	var group sync.WaitGroup
	for i := range writers {
		group.Go(func() {
			label := fmt.Sprintf("l%d", i)
			if r := s.do("POST", "/v2/transactions", tx(op("PUT", adapterClusters+"/edge-2/labels/"+label, `,"body":{"clusterLabel":"`, label, `"},"ifMatch":"*"`))); r.status != 200 {
				t.Errorf("writer %d: %d %s", i, r.status, r.body)
			}
		})
	}
	group.Wait()
	if labels := s.must(200, "GET", adapterClusters+"/edge-2/labels", "").decoded(t).([]any); len(labels) != writers+1 {
		t.Errorf("the cluster has the labels %v", labels)
	}
}

// TestEMCOTransactionAccess checks that a rejection reveals nothing about an object that the caller may not
// write.
func TestEMCOTransactionAccess(t *testing.T) {
	s, issuer := startWithAccess(t)
	s.withToken(issuer.Token("editor-elsewhere")).must(403, "POST", "/v2/transactions", tx(op("DELETE", appIntentPath+"/secret")))
}
