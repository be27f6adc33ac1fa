package traffic

import (
	"strings"
)

// MatchMovedCalls re-keys each call in before to its key in after, if the two keys differ only in the apps'
// groups. Proxies identify a call by its caller and host, regardless of where the intents are stored.
func MatchMovedCalls(before, after *Builder) {
	removed := callsMissingFrom(before, after)
	for ungrouped, added := range callsMissingFrom(after, before) {
		if len(added) != 1 || len(removed[ungrouped]) != 1 {
			continue
		}
		previous, current := removed[ungrouped][0], added[0]
		call := before.calls[previous]
		call.Intent = after.calls[current].Intent
		delete(before.calls, previous)
		before.calls[current] = call
		before.nodes[current.From] = after.nodes[current.From]
	}
}

// callsMissingFrom returns the keys of the calls that other lacks, indexed by the key without groups.
func callsMissingFrom(s, other *Builder) map[CallKey][]CallKey {
	withoutGroup := func(node string) string { return strings.TrimPrefix(node, string(s.nodes[node].Group)) }
	missing := map[CallKey][]CallKey{}
	for key := range s.calls {
		if other.calls[key] != nil {
			continue
		}
		ungrouped := key
		ungrouped.To = withoutGroup(key.To)
		if key.Identity != "" { // without an identity, only the group distinguishes callers in different namespaces
			ungrouped.From = withoutGroup(key.From)
		}
		missing[ungrouped] = append(missing[ungrouped], key)
	}
	return missing
}
