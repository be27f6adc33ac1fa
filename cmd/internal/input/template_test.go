package input

import (
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestValues fills in template placeholders like those in EMCO's examples.
func TestValues(t *testing.T) {
	dir := t.TempDir()
	values := dir + "/values.yaml"
	testfile.Write(t, values, "Project: p\nApps: [a, b]\nPort: 1000000\n")
	in := []document.File{{Name: "in.yaml", Data: []byte("{{ range .Apps }}{{ $.Project }}/{{ . }} {{ end }}{{ if .Absent }}x{{ end }}{{ .Port }}")}}
	got, err := executeTemplates(in, values)
	if err != nil {
		t.Fatal(err)
	}
	if want := "p/a p/b 1000000"; string(got[0].Data) != want {
		t.Errorf("%q, want %q", got[0].Data, want)
	}
	for _, bad := range []string{"{{ .Absent }}", "{{ .Project"} {
		if _, err := executeTemplates([]document.File{{Name: "in.yaml", Data: []byte(bad)}}, values); err == nil {
			t.Errorf("%s: no error", bad)
		}
	}
}
