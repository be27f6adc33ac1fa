package kubernetes

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// A podlessCluster is a cluster in which no pod runs: the test writes the objects and their status.
type podlessCluster struct{ *Cluster }

// apply writes an object with server-side apply.
func (s *podlessCluster) apply(t *testing.T, path, format string, args ...any) {
	t.Helper()
	var object unstructured.Unstructured
	if err := yaml.Unmarshal(fmt.Appendf(nil, format, args...), &object.Object); err != nil {
		t.Fatal(err)
	}
	object.SetName(filepath.Base(strings.TrimSuffix(path, "/status")))
	if err := s.Apply(t, path, asJSON(object.Object)); err != nil {
		t.Fatal(err)
	}
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // cannot fail for maps and strings
	return string(text)
}

func (s *podlessCluster) addService(t *testing.T, namespace, name string, labels map[string]string, ports string) {
	t.Helper()
	s.apply(t, "/api/v1/namespaces/"+namespace+"/services/"+name, "{apiVersion: v1, kind: Service, metadata: {labels: %s}, spec: {selector: %[1]s, ports: [%s]}}", asJSON(labels), ports)
}
