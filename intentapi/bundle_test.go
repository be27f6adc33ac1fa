package intentapi_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/template"
	"time"

	kubeyaml "k8s.io/apimachinery/pkg/util/yaml"
	"oras.land/oras-go/v2/registry/remote/auth"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/raftstore"
)

// edge1 is the key under which the store keeps the cluster at edge1URL.
const edge1 = "/v2/cluster-providers/acme/clusters/edge-1"

// kinds lists the kinds of a JSON bundle's objects.
func kinds(t testing.TB, r reply) (out []string) {
	t.Helper()
	for _, item := range r.member(t, "items").([]any) {
		out = append(out, item.(map[string]any)["kind"].(string))
	}
	return out
}

func TestBundleFormats(t *testing.T) {
	s := start(t)
	s.fleet()
	list := s.must(200, "GET", edge1URL+"/bundle", "")
	if len(kinds(t, list)) == 0 {
		t.Fatal("the server cluster's bundle is empty")
	}
	documents := s.must(200, "GET", edge1URL+"/bundle", "", "Accept: text/html;q=0.9, application/yaml")
	diff(t, "Content-Type", "application/yaml", documents.header.Get("Content-Type"))
	var items []any
	for decoder := kubeyaml.NewYAMLOrJSONDecoder(strings.NewReader(documents.body), 4096); ; {
		var item any
		if err := decoder.Decode(&item); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		items = append(items, item)
	}
	var want struct{ Items []any }
	parseInto(t, list.body, &want)
	diff(t, "YAML documents", want.Items, items)
	if list.header.Get("ETag") == documents.header.Get("ETag") {
		t.Error("JSON and YAML have the same ETag")
	}
	refused := s.must(406, "GET", edge1URL+"/bundle", "", "Accept: image/png")
	diff(t, "refusal", parse(t, `{"type":"urn:meshwright:problem:not-acceptable","title":"Not Acceptable","status":406,
		"detail":"a bundle is available only as application/json, application/yaml, application/vnd.cncf.helm.chart.content.v1.tar+gzip, application/gzip"}`), refused.problem(t))
	diff(t, "Vary", "Accept, Accept-Encoding", list.header.Get("Vary"))
}

func TestBundleConditions(t *testing.T) {
	s := start(t)
	s.fleet()
	first := s.must(200, "GET", edge1URL+"/bundle", "")
	etag := first.header.Get("ETag")
	s.must(304, "GET", edge1URL+"/bundle", "", "If-None-Match: "+etag)
	s.must(304, "GET", edge1URL+"/bundle?etag="+strings.Trim(etag, `"`), "")
	// A change that does not affect the cluster does not change the ETag.
	s.must(201, "PUT", acmePrefix+"edge-3", emptySpec)
	s.must(304, "GET", edge1URL+"/bundle", "", "If-None-Match: "+etag)
	s.must(200, "PATCH", servicePath, changedServiceBody)
	after := s.must(200, "GET", edge1URL+"/bundle", "", "If-None-Match: "+etag)
	if bytes.Equal([]byte(after.body), []byte(first.body)) {
		t.Error("the bundle did not change with its intent")
	}
}

// TestPollsAgreeWithFreshBuilds compares conditional requests, which read a cluster's summary, with unconditional ones, which
// build its bundle because nothing watches the cluster.
func TestPollsAgreeWithFreshBuilds(t *testing.T) {
	for _, seed := range fleettest.FleetSeeds() {
		s := start(t)
		for i, cluster := range sharedClusters {
			s.must(201, "PUT", cluster, sharedCluster(i, i))
		}
		roll := fleettest.SeededDice(seed)
		etags := map[string]string{}
		poll := func() {
			url := sharedClusters[roll("cluster", len(sharedClusters))] + "/bundle" + []string{"", "?kinds=AuthorizationPolicy"}[roll("kinds", 2)]
			polled := s.do("GET", url, "", "If-None-Match: "+etags[url])
			fresh := s.must(200, "GET", url, "")
			subject := fmt.Sprint("seed ", seed, ", ", url)
			diff(t, subject+": a 304", fresh.header.Get("ETag") == etags[url], polled.status == 304)
			for _, name := range []string{"ETag", "Vary", "Meshwright-Store", "Meshwright-Position"} {
				diff(t, subject+": "+name, fresh.header.Get(name), polled.header.Get(name))
			}
			etags[url] = fresh.header.Get("ETag")
		}

		intents := randomIntents(t, roll, "bank")
		for _, o := range intents {
			s.do("PUT", emco.URLOf(o.Path), emcoBody(t, o))
			poll()
		}
		for _, o := range intents {
			if o.Kind() == intent.KindClient {
				s.do("DELETE", o.Path.URL(), "")
				poll()
			}
		}
	}
}

func TestPollOfQuarantinedCluster(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "PUT", edge1URL+"/quarantine", "")
	want := s.do("GET", edge1URL+"/bundle", "").report(t)
	diff(t, "the answer to any ETag", want, s.do("GET", edge1URL+"/bundle", "", "If-None-Match: *").report(t))
}

func TestBundleWatch(t *testing.T) {
	s := start(t)
	s.fleet()
	etag := strings.Trim(s.must(200, "GET", edge1URL+"/bundle", "").header.Get("ETag"), `"`)
	s.must(200, "GET", edge1URL+"/bundle?watch=true", "") // without a known ETag, the response is immediate
	held := make(chan reply, 1)
	go func() { held <- s.do("GET", edge1URL+"/bundle?watch=true&etag="+etag, "") }()
	s.waitForHeldRequest()
	s.must(201, "PUT", acmePrefix+"edge-3", emptySpec) // does not affect edge-1
	select {
	case r := <-held:
		t.Fatalf("answered without a change: %d", r.status)
	default:
	}
	s.must(200, "PATCH", servicePath, changedServiceBody)
	r := <-held
	if r.status != 200 || r.header.Get("ETag") == `"`+etag+`"` {
		t.Errorf("after a change: %d %s", r.status, r.header.Get("ETag"))
	}
}

func TestBundleWatchTimeout(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.HoldTimeout = time.Millisecond })
	s.fleet()
	etag := s.must(200, "GET", edge1URL+"/bundle", "").header.Get("ETag")
	r := s.must(304, "GET", edge1URL+"/bundle?watch=true", "", "If-None-Match: "+etag)
	diff(t, "ETag", etag, r.header.Get("ETag"))
}

func TestBundleWatchOfDeletedCluster(t *testing.T) {
	s := start(t)
	s.must(201, "PUT", acmePrefix+"edge-1", emptySpec)
	etag := s.must(200, "GET", edge1URL+"/bundle", "").header.Get("ETag")
	held := make(chan reply, 1)
	go func() { held <- s.do("GET", edge1URL+"/bundle?watch=true", "", "If-None-Match: "+etag) }()
	s.waitForHeldRequest()
	s.must(200, "DELETE", edge1URL, "")
	diff(t, "status", 404, (<-held).status)
}

func TestBundleKinds(t *testing.T) {
	s := start(t)
	s.fleet()
	all := kinds(t, s.must(200, "GET", edge1URL+"/bundle", ""))
	one := kinds(t, s.must(200, "GET", edge1URL+"/bundle?kinds=Gateway", ""))
	for _, k := range one {
		diff(t, "kind", "Gateway", k)
	}
	if len(one) == 0 || len(one) == len(all) {
		t.Errorf("kinds=Gateway gives %v of %v", one, all)
	}
	diff(t, "without Namespaces", all[1:], kinds(t, s.must(200, "GET", edge1URL+"/bundle?kinds=-Namespace", "")))
	diff(t, "both", one, kinds(t, s.must(200, "GET", edge1URL+"/bundle?kinds=-Namespace,Gateway", "")))
	s.must(400, "GET", edge1URL+"/bundle?kinds=Gatewaay", "")
	s.must(400, "GET", edge1URL+"/bundle?kinds=-Gatewaay", "")
	diff(t, "no objects", "# no objects\n", s.must(200, "GET", edge1URL+"/bundle?kinds=Sidecar", "", "Accept: application/yaml").body)
}

// headerWarnings returns the texts of a response's Warning headers.
func headerWarnings(t testing.TB, r reply) (texts []string) {
	t.Helper()
	for _, header := range r.header.Values("Warning") {
		text, err := strconv.Unquote(strings.TrimPrefix(header, "299 - "))
		if err != nil {
			t.Fatalf("the Warning header %s: %v", header, err)
		}
		texts = append(texts, text)
	}
	return texts
}

// patchSpec changes fields of a document's spec, and confirms the change.
func (s *server) patchSpec(object, fields string) reply {
	s.t.Helper()
	return s.must(200, "PATCH", urlOf(object)+"?confirm=true", `{"spec":{`+fields+`}}`, mergePatchHeader)
}

// TestRecordDecidesBundle downloads a bundle in every way, for each value of delivery.
func TestRecordDecidesBundle(t *testing.T) {
	s := start(t)
	s.fleet()
	all := kinds(t, s.must(200, "GET", edge1URL+"/bundle", ""))
	repo := s.repository("acme/edge-1", auth.EmptyCredential)
	chartTags := map[string]bool{}
	for _, test := range []struct {
		delivery string
		kinds    []string
	}{
		{"both", all},
		{"bundle", all},
		{"xds", []string{"Namespace"}},
	} {
		s.patchSpec(edge1, `"delivery":"`+test.delivery+`"`)
		list := s.must(200, "GET", edge1URL+"/bundle", "")
		diff(t, test.delivery+": kinds", test.kinds, kinds(t, list))
		posted := s.must(200, "POST", edge1URL+"/bundle", `{}`)
		diff(t, test.delivery+": the response to a POST", list.body, posted.body)

		documents := s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/yaml")
		_, _, layer := pull(t, repo, "manifests")
		diff(t, test.delivery+": the registry's manifests", documents.body, unpack(t, layer)["bundle.yaml"])

		chart := s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/gzip")
		_, _, layer = pull(t, repo, "latest")
		files := unpack(t, chart.body)
		diff(t, test.delivery+": the registry's chart", files, unpack(t, layer))
		diff(t, test.delivery+": the chart's files", 1+len(test.kinds), len(files))
		chartTags[chart.header.Get("ETag")] = true

		manifest := s.must(200, "GET", "/v2/bundles/acme/edge-1/manifests/manifests", "")
		for name, r := range map[string]reply{"JSON": list, "POST": posted, "YAML": documents, "chart": chart, "registry": manifest} {
			diff(t, test.delivery+": the warnings for "+name, []string(nil), headerWarnings(t, r))
		}
	}
	diff(t, "the charts' different ETags", 2, len(chartTags))
	s.must(400, "GET", edge1URL+"/bundle?channel=xds", "")
}

// TestCutOffNodeRefusesBundles checks that a node that may have missed a revocation serves no installable bundle.
func TestCutOffNodeRefusesBundles(t *testing.T) {
	store := &faultyStore{}
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Store = store
	})
	s.fleet()
	paths := []string{edge1URL + "/bundle", edge1URL + "/bundle?watch=true&etag=old", "/v2/bundles/acme/edge-1/manifests/latest"}

	etag := s.must(200, "GET", paths[0], "").header.Get("ETag")
	store.cutOff.Store(true)
	s.must(503, "GET", paths[0], "", "If-None-Match: "+etag)
	for _, path := range paths {
		s.must(503, "GET", path, "")
	}
	diff(t, "the problem", "503 this node's bundles may be outdated: no contact with a leader; use another node", s.do("GET", paths[0], "").report(t))
	s.must(200, "GET", edge1URL+"/bundle?project=*", "")

	store.cutOff.Store(false)
	for _, path := range paths {
		s.must(200, "GET", path, "")
	}
}

func TestPostBundle(t *testing.T) {
	s := start(t)
	s.must(201, "PUT", groupsPath+"/production", `{"spec":{"namespace":"shop","placements":[{"apps":["basket"],"selector":{"tier":"edge"}}]}}`)
	s.must(201, "PUT", servicePath, serviceBody)
	created := s.must(201, "POST", edge1URL+"/bundle", `{"metadata":{"labels":{"tier":"edge"}},"spec":{"network":"n1"}}`)
	diff(t, "Location", edge1URL, created.header.Get("Location"))
	if len(kinds(t, created)) == 0 {
		t.Error("the new cluster's bundle is empty")
	}
	// A body without metadata keeps the labels.
	again := s.must(200, "POST", edge1URL+"/bundle", `{"spec":{"network":"n2"}}`)
	diff(t, "bundle", created.body, again.body)
	got := s.must(200, "GET", edge1URL, "").decoded(t).(map[string]any)
	diff(t, "labels", parse(t, `{"tier":"edge"}`), got["metadata"].(map[string]any)["labels"])
	diff(t, "network", "n2", got["spec"].(map[string]any)["network"])
	s.must(400, "POST", edge1URL+"/bundle", `{"metadata":null}`)
	s.must(422, "POST", edge1URL+"/bundle", `{"metadata":{"name":"other"},"spec":{}}`)
	s.must(406, "POST", edge1URL+"/bundle", `{"spec":{}}`, "Accept: image/png")
	s.must(412, "POST", edge1URL+"/bundle", `{"spec":{}}`, `If-Match: "1"`)
	s.must(400, "POST", edge1URL+"/bundle", `{"spec":null}`) // would remove the cluster's gateways
	s.must(400, "POST", edge1URL+"/bundle", `[]`)
}

func TestPostBundleSanitizesMetadata(t *testing.T) {
	s := start(t)
	s.must(201, "POST", edge1URL+"/bundle", `{"metadata":{"description":"a\nb","userData1":"\u001b[2J","userData2":"\u009b2J"},"spec":{}}`)
	got := s.must(200, "GET", edge1, "").decoded(t).(map[string]any)["metadata"].(map[string]any)
	diff(t, "metadata", []any{"a; b", "?[2J", "?2J"}, []any{got["description"], got["userData1"], got["userData2"]})
}

// TestPostBundleKeepsMetadata changes a cluster's labels while an installer posts its configuration without
// metadata. The labels must be preserved, along with the apps that they place on the cluster.
func TestPostBundleKeepsMetadata(t *testing.T) {
	s := start(t)
	s.must(201, "PUT", acmePrefix+"edge-1", `{"metadata":{"labels":{"tier":"old"}},"spec":{}}`)
	const bare = `{"spec":{"network":"n2"}}`
	body, send := io.Pipe()
	trace := &httptrace.ClientTrace{Got100Continue: func() { // the server has started to handle the request
		s.must(200, "PUT", edge1URL, `{"metadata":{"labels":{"tier":"new"}},"spec":{}}`)
		go func() {
			_, err := io.WriteString(send, bare)
			send.CloseWithError(err) // a nil error signals EOF
		}()
	}}
	req, err := http.NewRequestWithContext(httptrace.WithClientTrace(t.Context(), trace), "POST", s.url+edge1URL+"/bundle", body)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Expect", "100-continue")
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Idempotency-Key", "k1")
	client := &http.Client{Transport: &http.Transport{ExpectContinueTimeout: time.Hour}}
	defer client.CloseIdleConnections()
	resp, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	diff(t, "status", 200, resp.StatusCode)
	got := s.must(200, "GET", edge1URL, "")
	cluster := got.decoded(t).(map[string]any)
	diff(t, "labels", parse(t, `{"tier":"new"}`), cluster["metadata"].(map[string]any)["labels"])
	diff(t, "network", "n2", cluster["spec"].(map[string]any)["network"])

	s.must(200, "PUT", edge1URL, `{"metadata":{"labels":{"tier":"newest"}},"spec":{}}`)
	s.must(200, "POST", edge1URL+"/bundle", bare, "Idempotency-Key: k1") // the same request, although the cluster has changed
	s.must(409, "POST", edge1URL+"/bundle", `{"spec":{"network":"n3"}}`, "Idempotency-Key: k1")
}

// templateResource is an Istio resource for edge-1 whose text looks like a template.
const templateResource = `{"metadata":{"name":"greeting"},"spec":{"clusters":["acme/edge-1"],
	"resource":{"apiVersion":"networking.istio.io/v1","kind":"VirtualService","metadata":{"name":"greeting","namespace":"shop"},"spec":
	{"hosts":["greeting.example.com"],"http":[{"directResponse":{"status":200,"body":{"string":"{{{ .Values.x -}} {{- /* no */ }} {{{{"}}}]}}}}`

// unpack returns the files in a compressed tar archive, keyed by name.
func unpack(t testing.TB, archive string) map[string]string {
	t.Helper()
	compressed, err := gzip.NewReader(strings.NewReader(archive))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for r := tar.NewReader(compressed); ; {
		header, err := r.Next()
		if err == io.EOF {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		files[header.Name] = string(text)
	}
}

// bundleItems returns the objects of a cluster's JSON bundle by kind, namespace and name.
func bundleItems(t testing.TB, s *server) map[string]any {
	t.Helper()
	items := map[string]any{}
	for _, item := range s.must(200, "GET", edge1URL+"/bundle", "").member(t, "items").([]any) {
		items[objectKey(item)] = item
	}
	return items
}

func objectKey(object any) string {
	o := object.(map[string]any)
	metadata := o["metadata"].(map[string]any)
	namespace, _ := metadata["namespace"].(string)
	return o["kind"].(string) + " " + namespace + "/" + metadata["name"].(string)
}

// parseYAML decodes one YAML document.
func parseYAML(t testing.TB, text string) (value any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	return value
}

// TestChart renders the templates of a cluster's Helm chart, and compares them with the
// JSON bundle.
func TestChart(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(201, "PUT", groupPath+"/istio-resources/greeting", templateResource)
	r := s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/vnd.cncf.helm.chart.content.v1.tar+gzip")
	diff(t, "as Helm asks for it", r.body, s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/gzip,application/octet-stream").body)
	s.must(304, "GET", edge1URL+"/bundle", "", "Accept: application/gzip", "If-None-Match: "+r.header.Get("ETag"))
	files := unpack(t, r.body)
	var metadata struct{ Version, AppVersion string }
	if err := yaml.Unmarshal([]byte(files["edge-1/Chart.yaml"]), &metadata); err != nil {
		t.Fatal(err)
	}
	diff(t, "Chart.yaml", parse(t, `{"apiVersion":"v2","name":"edge-1","type":"application","version":"`+metadata.Version+`","appVersion":"`+metadata.AppVersion+`",
		"description":"The Istio and Kubernetes objects that Meshwright makes for cluster acme/edge-1"}`), parseYAML(t, files["edge-1/Chart.yaml"]))
	delete(files, "edge-1/Chart.yaml")
	delete(files, "edge-1/templates/NOTES.txt")
	got := map[string]any{}
	for name, text := range files {
		parsed, err := template.New(name).Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := parsed.Execute(&out, nil); err != nil {
			t.Fatal(err)
		}
		object := parseYAML(t, out.String())
		got[objectKey(object)] = object
	}
	diff(t, "rendered objects", bundleItems(t, s), got)
	if _, ok := files["edge-1/templates/shop_virtualservice.networking.istio.io_greeting.yaml"]; !ok {
		t.Errorf("the chart has no file for the greeting: %v", files)
	}

	// Another node with the same objects produces the same bytes, even after different writes.
	other := start(t)
	other.must(201, "PUT", acmePrefix+"edge-3", emptySpec)
	other.fleet()
	other.must(201, "PUT", groupPath+"/istio-resources/greeting", templateResource)
	if other.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/gzip").body != r.body {
		t.Error("the same objects make another chart on another node")
	}
}

// TestChartWithHelm has Helm itself render a chart from its URL and from the registry.
func TestChartWithHelm(t *testing.T) {
	helm, err := exec.LookPath("helm")
	if err != nil {
		t.Skip("helm is not on the PATH: make test-kubernetes runs this test")
	}
	s := start(t)
	s.fleet()
	s.must(201, "PUT", groupPath+"/istio-resources/greeting", templateResource)
	want, dir := bundleItems(t, s), t.TempDir()
	for name, args := range map[string][]string{
		"URL":      {"template", "edge", s.url + edge1URL + "/bundle"},
		"registry": {"template", "edge", "oci://" + strings.TrimPrefix(s.url, "http://") + "/bundles/acme/edge-1", "--plain-http"},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), helm, args...)
			cmd.Env = append(slices.Clone(os.Environ()), "HELM_CACHE_HOME="+filepath.Join(dir, "cache"), "HELM_CONFIG_HOME="+filepath.Join(dir, "config"), "HELM_DATA_HOME="+filepath.Join(dir, "data"))
			out, err := cmd.Output()
			if err != nil {
				t.Fatalf("%v: %s", err, err.(*exec.ExitError).Stderr)
			}
			got := map[string]any{}
			for _, text := range strings.Split(string(out), "---\n")[1:] {
				object := parseYAML(t, text)
				got[objectKey(object)] = object
			}
			diff(t, "rendered objects", want, got)
		})
	}
}

// fleetWithoutMesh adds a service without a mesh to the fleet, with a client on another
// cluster, and returns its path.
func (s *server) fleetWithoutMesh() string {
	s.t.Helper()
	s.must(200, "PUT", edge1URL, `{"spec":{"network":"n1","gateways":[
		{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]},{"name":"ingressgateway","role":"ingress","addresses":["192.0.2.11"]}]}}`)
	s.must(201, "PUT", servicesPath+"/clock", `{"spec":{"app":"basket","labels":{"app":"clock"},"serviceName":"clock","port":123,"protocol":"UDP","mesh":"none"}}`)
	s.must(201, "PUT", servicesPath+"/clock/clients/web", `{"app":"web","labels":{"app":"web"},"cidrs":["192.0.2.0/24"]}`)
	return servicesPath + "/clock"
}

// TestBundleWithoutMesh checks that kinds that istiod does not consume are delivered in bundles, regardless of
// the cluster's delivery setting.
func TestBundleWithoutMesh(t *testing.T) {
	s := start(t)
	s.fleet()
	s.fleetWithoutMesh()
	const edge2 = acmePrefix + "edge-2"
	bare := []string{"NetworkPolicy", "Service", "EndpointSlice"}
	for _, delivery := range []string{"both", "xds", "bundle"} {
		s.must(200, "PUT", edge2+"?confirm=true", `{"spec":{"network":"n2","delivery":"`+delivery+`"}}`)
		share := func(cluster string) []string {
			return slices.DeleteFunc(kinds(t, s.must(200, "GET", urlOf(cluster)+"/bundle", "")), func(k string) bool { return !slices.Contains(bare, k) })
		}
		diff(t, "serving", []string{"Service", "NetworkPolicy"}, share(edge1))
		diff(t, "calling, delivery "+delivery, []string{"Service", "EndpointSlice"}, share(edge2))
	}
}

const pruningWarning = "this change deletes objects that control access, and they stay in effect wherever a bundle was applied: " +
	"apply the new bundle with pruning; see `meshwright help tasks/bundles#changes-that-need-pruning`"

// TestTenantRevokesBesideBundle checks that a tenant is warned about stale copies, without the cluster's name.
func TestTenantRevokesBesideBundle(t *testing.T) {
	s, issuer := startWithAccess(t)
	s.withToken(issuer.Token("root")).patchSpec(edge1, `"configSourceHosts":["edge-1.example"],"allowUnauthenticated":true`)
	warnings := warning.Strings(s.withToken(issuer.Token("editor")).must(200, "DELETE", servicePath+"?cascade=true", "").namedWarnings(t))
	diff(t, "warnings", []string{"on some clusters: " + pruningWarning},
		slices.DeleteFunc(warnings, func(w string) bool { return !strings.Contains(w, "bundle") }))
}
