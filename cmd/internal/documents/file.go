package documents

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/internal/manifest"
)

// file is one file of documents.
type file struct {
	name string // as messages name it
	data []byte
}

// missingValue is the output of a template for a value that does not exist.
const missingValue = "<no value>"

// executeTemplates treats the files as Go templates over a YAML file of values, as
// emcoctl does. A template may ask whether a value exists, but not print one that does
// not.
func executeTemplates(files []file, valuesFile string) ([]file, error) {
	data, err := os.ReadFile(valuesFile)
	if err != nil {
		return nil, fmt.Errorf("read values: %w", err)
	}
	var values any
	if err := yaml.Unmarshal(data, &values); err != nil {
		return nil, fmt.Errorf("%s: %w", valuesFile, err)
	}
	out := make([]file, len(files))
	for i, f := range files {
		t, err := template.New(f.name).Parse(string(f.data))
		if err != nil {
			return nil, err
		}
		var text bytes.Buffer
		if err := t.Execute(&text, values); err != nil {
			return nil, err
		}
		for line := range strings.Lines(text.String()) {
			if strings.Contains(line, missingValue) && !strings.HasPrefix(strings.TrimSpace(line), "#") {
				return nil, fmt.Errorf("%s: %s lacks the value in the line %q", f.name, valuesFile, strings.TrimSpace(line))
			}
		}
		out[i] = file{name: f.name, data: text.Bytes()}
	}
	return out, nil
}

// splitStream splits a YAML stream, or JSON, into its documents. The items of a
// sequence, or of a List, are documents of their own.
func splitStream(data []byte) ([]*yaml.Node, error) {
	documents, err := manifest.SplitYAML(data)
	var nodes []*yaml.Node
	for _, node := range documents {
		if _, items := findChild(node, "items"); items != nil {
			if _, kind := findChild(node, "kind"); kind != nil && strings.HasSuffix(kind.Value, "List") {
				node = items
			}
		}
		if node.Kind == yaml.SequenceNode {
			nodes = append(nodes, node.Content...)
		} else {
			nodes = append(nodes, node)
		}
	}
	return nodes, err
}
