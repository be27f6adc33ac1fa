package facts

import (
	"slices"
	"strings"
	"unique"

	"github.com/meshwright/meshwright/api/intent"
)

// A selector lists the required labels, each in the form ",key=value,".
type selector []string

func newSelector(labels map[string]string) (s selector) {
	for key, value := range labels {
		s = append(s, ","+key+"="+value+",")
	}
	return s
}

func selectorOf(w intent.Workload) selector {
	labels := map[string]string{}
	for label := range strings.SplitSeq(w.Selector, ",") {
		key, value := intent.SplitLabel(label)
		labels[key] = value
	}
	return newSelector(labels)
}

// A labelSet holds a pod's labels in one string, which all replicas share. A map would be larger than the rest of the pod.
type labelSet = unique.Handle[string]

// labelSet returns the set that has exactly the required labels.
func (s selector) labelSet() labelSet {
	return unique.Make(strings.Join(slices.Sorted(slices.Values(s)), ""))
}

func (s selector) matches(labels labelSet) bool {
	return !slices.ContainsFunc(s, func(label string) bool { return !strings.Contains(labels.Value(), label) })
}

// label returns the value of one of the pod's labels, or "".
func (p *pod) label(key string) string {
	_, rest, _ := strings.Cut(p.labels.Value(), ","+key+"=")
	value, _, _ := strings.Cut(rest, ",")
	return value
}

func (s selector) selects(p *pod) bool { return s.matches(p.labels) }
