package input

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/api/document"
)

// missingValue is the output of a template for a value that does not exist.
const missingValue = "<no value>"

// executeTemplates treats the files as Go templates over a YAML file of values, as
// emcoctl does. A template may ask whether a value exists, but not print one that does
// not.
func executeTemplates(files []document.File, valuesFile string) ([]document.File, error) {
	data, err := os.ReadFile(valuesFile)
	if err != nil {
		return nil, fmt.Errorf("read values: %w", err)
	}
	var values any
	if err := yaml.Unmarshal(data, &values); err != nil {
		return nil, fmt.Errorf("%s: %w", valuesFile, err)
	}
	out := make([]document.File, len(files))
	for i, f := range files {
		t, err := template.New(f.Name).Parse(string(f.Data))
		if err != nil {
			return nil, err
		}
		var text bytes.Buffer
		if err := t.Execute(&text, values); err != nil {
			return nil, err
		}
		for line := range strings.Lines(text.String()) {
			if strings.Contains(line, missingValue) && !strings.HasPrefix(strings.TrimSpace(line), "#") {
				return nil, fmt.Errorf("%s: %s lacks the value in the line %q", f.Name, valuesFile, strings.TrimSpace(line))
			}
		}
		out[i] = document.File{Name: f.Name, Data: text.Bytes()}
	}
	return out, nil
}
