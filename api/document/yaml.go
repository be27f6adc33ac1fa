package document

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"
)

// WriteYAML formats documents returned by [Encode] as a YAML stream, with their fields in conventional reading
// order.
func WriteYAML(documents ...map[string]any) ([]byte, error) {
	var out bytes.Buffer
	for i, document := range documents {
		if i > 0 {
			out.WriteString("---\n")
		}
		encoder := yaml.NewEncoder(&out)
		encoder.SetIndent(2)
		encoder.CompactSeqIndent()
		node := yamlNode(document)
		node.Style = 0
		for j := 0; j < len(node.Content); j += 2 {
			if node.Content[j].Value == "spec" {
				node.Content[j+1].Style = 0 // one field per line keeps diffs small
			}
		}
		if err := encoder.Encode(node); err != nil {
			return nil, err
		}
		if err := encoder.Close(); err != nil {
			return nil, err
		}
	}
	return out.Bytes(), nil
}

// The fields that are written first and last. All other fields go between them, in alphabetical order.
var (
	firstFields = []string{
		"apiVersion", "kind", "name", "metadata", "project", "group", "description", "app", "apps", "labels", "annotations",
		"port", "protocol", "action",
	}
	lastFields = []string{"spec", "resource", "allow", "deny", "clients", "routes", "emco", "state"}
)

func fieldRank(name string, value any) int {
	if list, _ := value.([]any); name == "ports" && len(list) > 0 {
		if _, isServicePort := list[0].(map[string]any); isServicePort { // not the numbers in a rule
			name = "port"
		}
	}
	if i := slices.Index(firstFields, name); i >= 0 {
		return i - len(firstFields)
	}
	return slices.Index(lastFields, name) + 1
}

// maxFlowWidth is the maximum width, in characters, of a list or object that is written on one line.
const maxFlowWidth = 80

var (
	// oldBoolean matches the words that YAML 1.1 parses as booleans, and the merge key "<<".
	oldBoolean = regexp.MustCompile(`^(?i:y|n|yes|no|on|off|<<)$`)
	// plainLines matches text that a literal block preserves exactly, such as PEM.
	plainLines = regexp.MustCompile(`^([!-~]([ -~]*[!-~])?\n)+$`)
	plainLine  = regexp.MustCompile(`^[ -~]*$`)
)

func yamlNode(value any) *yaml.Node {
	node := &yaml.Node{Kind: yaml.ScalarNode}
	switch value := value.(type) {
	case map[string]any:
		node.Kind = yaml.MappingNode
		byRank := func(a, b string) int { return cmp.Or(fieldRank(a, value[a])-fieldRank(b, value[b]), cmp.Compare(a, b)) }
		for _, name := range slices.SortedFunc(maps.Keys(value), byRank) {
			node.Content = append(node.Content, yamlNode(name), yamlNode(value[name]))
		}
	case []any:
		node.Kind = yaml.SequenceNode
		for _, item := range value {
			node.Content = append(node.Content, yamlNode(item))
		}
	case string:
		node.Tag = "!!str"
		node.Value = value
		if plainLines.MatchString(value) {
			node.Style = yaml.LiteralStyle
		} else if !plainLine.MatchString(value) || oldBoolean.MatchString(value) {
			node.Style = yaml.DoubleQuotedStyle
		}
	case json.Number:
		node.Value = value.String()
	case bool:
		node.Value = strconv.FormatBool(value)
	default:
		node.Value = "null"
	}
	if node.Kind != yaml.ScalarNode && fitsOneLine(node) {
		node.Style = yaml.FlowStyle
	}
	return node
}

// fitsOneLine reports whether a list or object is short and contains only scalars.
func fitsOneLine(node *yaml.Node) bool {
	width := 0
	for _, child := range node.Content {
		if child.Kind != yaml.ScalarNode || child.Style == yaml.LiteralStyle {
			return false
		}
		width += len(child.Value) + len(", ")
	}
	return width <= maxFlowWidth
}

// File is a stream of YAML or JSON documents.
type File struct {
	Name string // used in messages; may be empty
	Data []byte
}
