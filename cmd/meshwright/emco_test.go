package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// emcoFiles lists a folder's files in the order in which EMCO's examples send them.
var emcoFiles = []string{"projects.yaml", "clusters.yaml", "logicalclouds.yaml", "apps.yaml", "intents.yaml"}

// postLikeEMCO sends a file's documents one by one, with the request bodies that EMCO's emcoctl would send.
// Like emcoctl, it continues after a rejection. It returns all rejections.
func postLikeEMCO(t *testing.T, server, file string, values any) (rejections []string) {
	t.Helper()
	parsed, err := template.ParseFiles(file)
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := parsed.Execute(&text, values); err != nil {
		t.Fatal(err)
	}
	for documents := yaml.NewDecoder(&text); ; {
		var d struct {
			ResourceContext struct{ Anchor string } `yaml:"resourceContext"`
			Metadata        struct{ Name string }
			Spec            map[string]any
			File            string
			Label           string `yaml:"clusterLabel"`
		}
		if err := documents.Decode(&d); errors.Is(err, io.EOF) {
			return rejections
		} else if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		fields := map[string]any{"metadata": map[string]string{"name": d.Metadata.Name}}
		if d.Spec != nil {
			fields["spec"] = d.Spec
		}
		if d.Label != "" {
			fields["clusterLabel"] = d.Label
		}
		body, err := json.Marshal(fields)
		if err != nil {
			t.Fatal(err)
		}
		contentType := "application/json"
		if d.File != "" {
			body, contentType = formLikeEMCO(t, body)
		}
		if r := process.MustSend(t, http.DefaultClient, http.MethodPost, server+"/v2/"+d.ResourceContext.Anchor, string(body), "Content-Type: "+contentType); r.Status >= 300 {
			var p struct{ Detail string }
			_ = json.Unmarshal([]byte(r.Body), &p)
			rejections = append(rejections, d.ResourceContext.Anchor[strings.LastIndexByte(d.ResourceContext.Anchor, '/')+1:]+": "+p.Detail)
		}
	}
}

// formLikeEMCO returns a multipart form that contains body and a file.
func formLikeEMCO(t *testing.T, body []byte) (form []byte, contentType string) {
	t.Helper()
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	file, err := w.CreateFormFile("file", "filename")
	if err == nil {
		_, err = file.Write([]byte("any file"))
	}
	if err = errors.Join(err, w.WriteField("metadata", string(body)), w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes(), w.FormDataContentType()
}

// bundles returns the bundle of each cluster as YAML.
func bundles(t *testing.T, c *client.Client) map[string]string {
	t.Helper()
	var clusters []struct{ Metadata intent.Metadata }
	if err := c.Get(t.Context(), "/v2/cluster-providers/edge/clusters", nil, &clusters); err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for _, cluster := range clusters {
		out[cluster.Metadata.Name] = mustRun(t, "", nil, "bundle", "edge/"+cluster.Metadata.Name, "--server", c.URL())
	}
	return out
}

// TestEMCOFolders applies unmodified folders like those that EMCO users write for its traffic controller, both
// all at once and document by document as emcoctl sends them. Both ways must produce the same bundle for each
// cluster, which is in testdata/emco/FOLDER/CLUSTER.yaml.
func TestEMCOFolders(t *testing.T) {
	folders, err := filepath.Glob("testdata/emco/*")
	if err != nil || len(folders) < 6 {
		t.Fatalf("%d folders: %v", len(folders), err)
	}
	for _, folder := range folders {
		t.Run(filepath.Base(folder), func(t *testing.T) {
			files := filepath.Join(folder, "files")
			applied, posted := newClient(t, mustStart(t)), newClient(t, mustStart(t))
			apply := []string{"apply", "-f", files, "--values", filepath.Join(files, "values.yaml"), "--server", applied.URL()}
			mustRun(t, "", nil, apply...)
			if got := meshwright("", nil, apply...); got.Code != cli.ExitOK || strings.Contains(got.Stdout, "created") || strings.Contains(got.Stdout, "updated") {
				t.Errorf("the second time: %+v", got)
			}

			data := []byte(testfile.Read(t, filepath.Join(files, "values.yaml")))
			var values any
			if err := yaml.Unmarshal(data, &values); err != nil {
				t.Fatal(err)
			}
			for _, name := range emcoFiles {
				file := filepath.Join(files, name)
				if _, err := os.Stat(file); err != nil {
					continue
				}
				for _, rejection := range postLikeEMCO(t, posted.URL(), file, values) {
					if !strings.Contains(rejection, "Meshwright does not") {
						t.Errorf("%s: %s", name, rejection)
					}
				}
			}

			got := bundles(t, applied)
			if diff := cmp.Diff(got, bundles(t, posted)); diff != "" {
				t.Errorf("bundles (-applied +posted):\n%s", diff)
			}
			for cluster, bundle := range got {
				golden.Check(t, filepath.Join(folder, cluster+".yaml"), bundle)
			}
		})
	}
}
