package installer

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/kubetest"
	"github.com/meshwright/meshwright/internal/timeline"
)

const shopNamespace = `{apiVersion: v1, kind: Namespace, metadata: {name: shop}}`

// policy returns the manifest of an AuthorizationPolicy that admits a namespace.
func policy(name, caller string) string {
	return fmt.Sprintf(`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: %s, namespace: shop}, spec: {rules: [{from: [{source: {namespaces: [%s]}}]}]}}`, name, caller)
}

func service(name string, port int) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: shop}, spec: {ports: [{port: %d}]}}`, name, port)
}

// A rig is an installer with a fake API server. It is also the installer's Source.
type rig struct {
	*kubetest.Server
	t         *testing.T
	installer *Installer
	bundle    *Bundle
	reported  []Result
}

// newRig returns a rig that has installed the given objects.
func newRig(t *testing.T, manifests ...string) *rig {
	t.Helper()
	r := &rig{Server: kubetest.Start(t), t: t}
	r.restart()
	r.setBundle(manifests...)
	if results, err := r.installer.Install(t.Context()); err != nil || hasEffect(results, Failed) {
		t.Fatalf("the first installation: %v, %v", results, err)
	}
	r.Writes()
	return r
}

// restart replaces the installer with a new one, which has nothing in memory.
func (r *rig) restart() {
	r.t.Helper()
	var err error
	r.installer, err = New(Config{Cluster: "edge/shop", Source: r, Kubernetes: &rest.Config{Host: r.URL}, Namespace: "default", AcceptNewSource: true})
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) parse(manifest string) *unstructured.Unstructured {
	r.t.Helper()
	o := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), o); err != nil {
		r.t.Fatal(err)
	}
	return o
}

func (r *rig) setBundle(manifests ...string) {
	r.t.Helper()
	r.bundle = &Bundle{Position: timeline.Position{Timeline: timeline.Timeline{ID: "a"}, Revision: 1}}
	for _, manifest := range manifests {
		r.bundle.Objects = append(r.bundle.Objects, r.parse(manifest))
	}
}

func (r *rig) Fetch(context.Context, string) (*Bundle, error) { return r.bundle, nil }

func (r *rig) Report(_ context.Context, _ *Bundle, results []Result, _ []intent.Repair) error {
	r.reported = results
	return nil
}

// expect runs a round, and compares its report with want. It omits the unchanged objects.
func (r *rig) expect(when string, want ...string) {
	r.t.Helper()
	r.reported = nil
	if _, err := r.installer.Install(r.t.Context()); r.reported == nil {
		r.t.Fatalf("%s: %v", when, err)
	}
	var got []string
	for _, result := range r.reported {
		if result.Effect != Unchanged {
			got = append(got, strings.TrimSuffix(fmt.Sprintf("%s %s: %s", result.Effect, result, result.Message), ": "))
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		r.t.Errorf("%s (-want +got):\n%s", when, diff)
	}
}

func (r *rig) expectWrites(when string, want ...string) {
	r.t.Helper()
	if diff := cmp.Diff(want, r.Writes()); diff != "" {
		r.t.Errorf("the writes %s (-want +got):\n%s", when, diff)
	}
}
