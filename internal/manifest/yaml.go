package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v3"
)

const (
	maxDepth   = 64   // of nested lists and objects
	maxMembers = 5000 // of one YAML mapping: the YAML library compares each key with all others
)

// ErrTooLarge says that a document is larger than the caller allows, or would be
// once its aliases are written out.
var ErrTooLarge = errors.New("is too large")

// SplitYAML returns the documents of a YAML stream, without the empty ones. JSON
// is a stream of one document.
func SplitYAML(data []byte) ([]*yaml.Node, error) {
	if json.Valid(data) {
		// YAML is a superset of JSON but for tabs, which JSON has between tokens only.
		data = bytes.ReplaceAll(data, []byte("\t"), []byte(" "))
	}
	var documents []*yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for {
		var document yaml.Node
		err := decoder.Decode(&document)
		if err == io.EOF {
			return documents, nil
		}
		if err != nil {
			return nil, notYAML(err)
		}
		if len(document.Content) > 0 && document.Content[0].ShortTag() != "!!null" {
			documents = append(documents, document.Content[0])
		}
	}
}

// DecodeYAML reads a YAML value as [DecodeJSON] reads the same value in JSON.
// Dates, yes, no, on and off are strings, and so is every key. The error is
// [ErrTooLarge] when the value takes more than limit bytes in JSON.
func DecodeYAML(node *yaml.Node, limit int64) (any, error) {
	left := limit
	if err := normalizeYAML(node, 0, &left); err != nil {
		return nil, notYAML(err)
	}
	if left < 0 {
		return nil, ErrTooLarge
	}
	var value any
	if err := node.Decode(&value); err != nil {
		return nil, notYAML(err)
	}
	data, err := json.Marshal(value)
	if err != nil {
		return nil, notYAML(err)
	}
	if int64(len(data)) > limit {
		return nil, ErrTooLarge
	}
	return DecodeJSON(data)
}

func notYAML(err error) error {
	return errors.New("is not YAML: " + strings.TrimPrefix(err.Error(), "yaml: "))
}

// normalizeYAML restricts a node to JSON's data model. It follows aliases, as
// the YAML library does, and stops once it has used up the bytes that are left: a
// short document can stand for one that does not fit into memory.
func normalizeYAML(n *yaml.Node, depth int, left *int64) error {
	if depth > maxDepth {
		return fmt.Errorf("line %d: nests more than %d levels", n.Line, maxDepth)
	}
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if *left -= int64(len(n.Value)) + 1; *left < 0 {
		return nil
	}
	switch n.ShortTag() {
	case "!!timestamp":
		n.Tag = "!!str"
	case "!!float":
		if strings.ContainsAny(n.Value, "iInN") { // .inf and .nan
			return fmt.Errorf("line %d: %s is not a number in JSON", n.Line, n.Value)
		}
	}
	if n.Kind == yaml.MappingNode {
		if err := normalizeKeys(n); err != nil {
			return err
		}
	}
	for _, c := range n.Content {
		if err := normalizeYAML(c, depth+1, left); err != nil {
			return err
		}
	}
	return nil
}

// normalizeKeys makes strings of a mapping's keys, and refuses a key that occurs
// twice: the YAML library would report every pair of them.
func normalizeKeys(n *yaml.Node) error {
	if len(n.Content) > 2*maxMembers {
		return fmt.Errorf("line %d: has more than %d members", n.Line, maxMembers)
	}
	lines := make(map[string]int, len(n.Content)/2)
	for i := 0; i < len(n.Content); i += 2 {
		key := n.Content[i]
		if key.Kind != yaml.ScalarNode {
			return fmt.Errorf("line %d: a key must be a string", key.Line)
		}
		if line, ok := lines[key.Value]; ok {
			return fmt.Errorf("line %d: %.60q is already given at line %d", key.Line, key.Value, line)
		}
		lines[key.Value] = key.Line
		if key.ShortTag() != "!!merge" {
			key.Tag = "!!str"
		}
	}
	return nil
}
