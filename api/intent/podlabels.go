package intent

import (
	"slices"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// FormatLabels returns the canonical form of pod labels: key=value pairs, sorted and separated by commas.
func FormatLabels(labels map[string]string) string {
	pairs := make([]string, 0, 4) // a constant size stays on the stack
	for key, value := range labels {
		pairs = append(pairs, key+"="+value)
	}
	slices.Sort(pairs)
	return strings.Join(pairs, ",")
}

// LabelPairs returns the key=value pairs of labels in canonical form.
func LabelPairs(labels string) []string {
	if labels == "" {
		return nil
	}
	return strings.Split(labels, ",")
}

// ContainsLabels reports whether labels include every label of selector. Both are in canonical form.
func ContainsLabels(labels, selector string) bool {
	pairs := LabelPairs(labels)
	return !slices.ContainsFunc(LabelPairs(selector), func(pair string) bool { return !slices.Contains(pairs, pair) })
}

// AreNestedLabels reports whether either selector matches all pods that the other matches. Both must be in
// canonical form.
func AreNestedLabels(a, b string) bool { return ContainsLabels(a, b) || ContainsLabels(b, a) }

// AreCompatibleLabels reports whether a pod can have both sets of labels.
func AreCompatibleLabels(a, b map[string]string) bool {
	for key, value := range a {
		if other, ok := b[key]; ok && other != value {
			return false
		}
	}
	return true
}

// SelectsGateway reports whether a selector in canonical form is for the pods that istiod deploys for a Gateway.
func SelectsGateway(selector string) bool {
	return strings.Contains(","+selector, ","+v1.GatewayNameLabel+"=")
}

// SplitLabel splits a label of the form key=value.
func SplitLabel(s string) (key, value string) {
	key, value, _ = strings.Cut(s, "=")
	return key, value
}
