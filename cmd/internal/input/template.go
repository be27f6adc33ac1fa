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

// executeTemplates executes the files as Go templates with the values in valuesFile, as emcoctl does. A
// template may test whether a value exists, but printing a missing value is an error.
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
				return nil, fmt.Errorf("%s: %s does not define a value that is used in the line %q",
					f.Name, valuesFile, strings.TrimSpace(line))
			}
		}
		out[i] = document.File{Name: f.Name, Data: text.Bytes()}
	}
	return out, nil
}
