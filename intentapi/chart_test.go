package intentapi_test

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"

	"sigs.k8s.io/yaml"
)

// templateResource is an Istio resource for edge-1 whose text looks like a template.
const templateResource = `{"metadata":{"name":"greeting"},"spec":{"clusters":{"clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]},
	"resource":{"apiVersion":"networking.istio.io/v1","kind":"VirtualService","metadata":{"name":"greeting","namespace":"shop"},"spec":
	{"hosts":["greeting.example.com"],"http":[{"directResponse":{"status":200,"body":{"string":"{{{ .Values.x -}} {{- /* no */ }} {{{{"}}}]}}}}`

// unpack returns the files of a compressed tar archive by their names.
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
	for _, item := range s.must(200, "GET", edge1+"/bundle", "").member(t, "items").([]any) {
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
	s.must(201, "POST", tgPath+"/istio-resources", templateResource)
	r := s.must(200, "GET", edge1+"/bundle", "", "Accept: application/vnd.cncf.helm.chart.content.v1.tar+gzip")
	diff(t, "as Helm asks for it", r.body, s.must(200, "GET", edge1+"/bundle", "", "Accept: application/gzip,application/octet-stream").body)
	s.must(304, "GET", edge1+"/bundle", "", "Accept: application/gzip", "If-None-Match: "+r.header.Get("ETag"))
	files := unpack(t, r.body)
	var metadata struct{ Version, AppVersion string }
	if err := yaml.Unmarshal([]byte(files["edge-1/Chart.yaml"]), &metadata); err != nil {
		t.Fatal(err)
	}
	diff(t, "Chart.yaml", parse(t, `{"apiVersion":"v2","name":"edge-1","type":"application","version":"`+metadata.Version+`","appVersion":"`+metadata.AppVersion+`",
		"description":"The Istio and Kubernetes objects that Meshwright makes for cluster acme/edge-1"}`), parseYAML(t, files["edge-1/Chart.yaml"]))
	delete(files, "edge-1/Chart.yaml")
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

	// Another node that has the same objects packs the same bytes, after other writes.
	other := start(t)
	other.must(201, "POST", clustersPath, `{"metadata":{"name":"edge-3"}}`)
	other.fleet()
	other.must(201, "POST", tgPath+"/istio-resources", templateResource)
	if other.must(200, "GET", edge1+"/bundle", "", "Accept: application/gzip").body != r.body {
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
	s.must(201, "POST", tgPath+"/istio-resources", templateResource)
	want, dir := bundleItems(t, s), t.TempDir()
	for name, args := range map[string][]string{
		"URL":      {"template", "edge", s.url + edge1 + "/bundle"},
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
