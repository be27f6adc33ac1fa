package kubernetes

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// CRDs names files with custom resource definitions in a Go module.
type CRDs struct {
	Module string // includes the version, unless test/go.mod requires the module
	Files  string // a glob pattern
}

// bundleCRDs are the CRDs for every kind that a bundle can contain.
var bundleCRDs = []CRDs{
	{"istio.io/api", "kubernetes/customresourcedefinitions.gen.yaml"},
	{"sigs.k8s.io/gateway-api", "config/crd/experimental/gateway.networking.k8s.io_*.yaml"},
	{"sigs.k8s.io/external-dns@v0.20.0", "config/crd/standard/*.yaml"},
}

// InstallCRDs creates custom resource definitions, and waits until the API server serves
// their kinds.
func (c *Cluster) InstallCRDs(t testing.TB, sources ...CRDs) {
	t.Helper()
	const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	var served []string // the collection paths of the new kinds
	for _, source := range sources {
		for _, text := range source.read(t) {
			var definition struct {
				Kind string
				Spec struct {
					Group    string
					Names    struct{ Plural string }
					Versions []struct {
						Name   string
						Served bool
					}
				}
			}
			if err := yaml.Unmarshal([]byte(text), &definition); err != nil {
				t.Fatalf("%s: %v", source.Module, err)
			}
			if definition.Kind != "CustomResourceDefinition" {
				continue
			}
			if status, answer := c.do(t, http.MethodPost, path, text); status != http.StatusCreated {
				t.Fatalf("create a definition of %s: %d %s", source.Module, status, answer)
			}
			for _, version := range definition.Spec.Versions {
				if version.Served {
					served = append(served, fmt.Sprintf("/apis/%s/%s/%s", definition.Spec.Group, version.Name, definition.Spec.Names.Plural))
				}
			}
		}
	}
	for _, collection := range served {
		wait.Until(t, "the API server to serve "+collection, func() error {
			if status, answer := c.do(t, http.MethodGet, collection+"?limit=1", ""); status != http.StatusOK {
				return fmt.Errorf("%d %s", status, answer)
			}
			return nil
		})
	}
}

// read returns the YAML documents in the matching files.
func (s CRDs) read(t testing.TB) (documents []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(moduleDir(t, s.Module), s.Files))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has no files %s", s.Module, s.Files)
	}
	for _, file := range files {
		documents = append(documents, strings.Split(testfile.Read(t, file), "\n---\n")...)
	}
	return documents
}

// moduleDir downloads a Go module, and returns its directory.
func moduleDir(t testing.TB, name string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "mod", "download", "-json", name).Output()
	var module struct{ Dir, Error string }
	if parseErr := json.Unmarshal(out, &module); err != nil || parseErr != nil {
		t.Fatalf("download %s: %v %s", name, err, module.Error)
	}
	return module.Dir
}
