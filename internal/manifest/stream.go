package manifest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// SplitObjects is like [SplitYAML], but returns each item of a sequence or List as a separate document.
func SplitObjects(data []byte) ([]*yaml.Node, error) {
	documents, err := SplitYAML(data)
	var nodes []*yaml.Node
	for _, node := range documents {
		if _, items := FindChild(node, "items"); items != nil {
			if _, kind := FindChild(node, "kind"); kind != nil && strings.HasSuffix(kind.Value, "List") {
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

// FindChild returns the mapping field or sequence item with the given name or index, and the node at which it
// starts. Both are nil if there is no such child. It does not follow aliases.
func FindChild(n *yaml.Node, name string) (start, value *yaml.Node) {
	switch n.Kind {
	case yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			if n.Content[i].Value == name {
				return n.Content[i], n.Content[i+1]
			}
		}
	case yaml.SequenceNode:
		if i, err := strconv.Atoi(name); err == nil && 0 <= i && i < len(n.Content) {
			return n.Content[i], n.Content[i]
		}
	}
	return nil, nil
}

// splitJSON parses a sequence of JSON values, and returns false for any other input. The YAML parser can't do this:
// it rejects tabs, escaped surrogate pairs, and values without "---" between them.
func splitJSON(data []byte) (documents []*yaml.Node, ok bool) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	root := &yaml.Node{}
	open := []*yaml.Node{root}
	line := 1
	for {
		start := decoder.InputOffset()
		token, err := decoder.Token()
		if err != nil {
			return root.Content, err == io.EOF && len(open) == 1 && utf8.Valid(data)
		}
		line += bytes.Count(data[start:decoder.InputOffset()], []byte("\n"))

		parent := open[len(open)-1]
		node := &yaml.Node{Kind: yaml.ScalarNode, Line: line}
		switch token {
		case json.Delim('}'), json.Delim(']'):
			open = open[:len(open)-1]
			continue
		case json.Delim('{'):
			node.Kind = yaml.MappingNode
			open = append(open, node)
		case json.Delim('['):
			node.Kind = yaml.SequenceNode
			open = append(open, node)
		case nil:
			node.Value = "null"
		default:
			node.Value = fmt.Sprint(token)
		}
		if len(open) == 1 { // a document must be an object or a list
			return nil, false
		}
		if _, isText := token.(string); isText {
			node.Tag = "!!str"
		}
		parent.Content = append(parent.Content, node)
	}
}
