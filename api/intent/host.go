package intent

import "strings"

// MatchesHost reports whether a host in an Istio object, which may begin with the wildcard "*", covers name.
func MatchesHost(name, pattern string) bool {
	suffix, isWildcard := strings.CutPrefix(pattern, "*")
	return name == pattern || (isWildcard && strings.HasSuffix(name, suffix))
}
