package documents

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Place is where a document is in the user's files.
type Place struct {
	file  string
	index int        // of the document in its file, from 1
	node  *yaml.Node // the document's mapping

	// resource is the JSON pointer of spec.resource in the document, if the document
	// describes several Istio resources.
	resource string
}

// String names the file, the line and the document's number.
func (p Place) String() string { return p.withLine(p.node.Line) }

func (p Place) withLine(line int) string {
	return fmt.Sprintf("%s:%d (document %d)", p.file, line, p.index)
}

// Locate finds the line of the field that a JSON pointer names. If the document
// does not have the field, it is the line of the nearest field above it.
func (p Place) Locate(pointer string) (place, name string) {
	node, line := p.node, p.node.Line
	written := pointer
	if rest, ok := strings.CutPrefix(pointer, "/spec/resource"); ok && p.resource != "" {
		written = p.resource + rest
	}
	for _, segment := range strings.Split(strings.TrimPrefix(written, "/"), "/") {
		segment = strings.NewReplacer("~1", "/", "~0", "~").Replace(segment)
		key, value := findChild(node, segment)
		if value == nil {
			break
		}
		node, line = value, key.Line
	}
	return p.withLine(line), pointer
}

// findChild finds a field of a mapping or an item of a sequence, and the node at
// which it starts.
func findChild(n *yaml.Node, segment string) (start, value *yaml.Node) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	switch n.Kind {
	case yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			if n.Content[i].Value == segment {
				return n.Content[i], n.Content[i+1]
			}
		}
	case yaml.SequenceNode:
		for i, item := range n.Content {
			if fmt.Sprint(i) == segment {
				return item, item
			}
		}
	}
	return nil, nil
}
