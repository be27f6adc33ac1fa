package state

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// SummarizeFleet is like [SummarizeClusters] for a result that depends on all clusters and former trust domains.
func SummarizeFleet[T any](s *State, key any, summarize func() T) T {
	return SummarizeClusters(s, intent.ClusterSelector{}, key, func([]*intent.Object) T { return summarize() })
}

// FirstLabel returns the value for [ByDomainLabel]: the part of a trust domain before its first dot.
func FirstLabel(domain string) string {
	label, _, _ := strings.Cut(domain, ".")
	return label
}
