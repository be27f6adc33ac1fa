package admit

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// The keys of conditions. Most are Istio's. The others stand for fields that a policy's `when` can't name.
const (
	principalKey      = "source.principal"
	namespaceKey      = "source.namespace"
	serviceAccountKey = "source.serviceAccount"
	trustDomainKey    = "source.trustDomain"
	sourceIPKey       = "source.ip"
	remoteIPKey       = "remote.ip"
	destinationIPKey  = "destination.ip"
	portKey           = "destination.port"
	methodKey         = "request.method"
	pathKey           = "request.path"
	hostKey           = "request.host"
	userKey           = "request.auth.principal"
	tokenPrefix       = "request.auth."
	headerPrefix      = "request.headers["

	// ServerNameKey is the attribute of the server name that the caller sends in the TLS handshake.
	ServerNameKey = "connection.sni"

	httpKey = "connection.http" // present if the proxy reads the connection as HTTP
)

// Attributes holds the values of a call by the key of the condition that tests them, such as source.ip or
// request.headers[x-tier]. A header's name is in lower case. An attribute that the call lacks has an empty list, and only a
// claim can have several values.
type Attributes map[string][]string

// attributeOf returns the attribute that a condition tests.
func attributeOf(key string) string {
	switch {
	case key == namespaceKey, key == serviceAccountKey, key == trustDomainKey:
		return principalKey
	case key == headerPrefix+":method]":
		return methodKey
	case strings.HasPrefix(key, headerPrefix):
		return strings.ToLower(key)
	}
	return key
}

func isAddress(key string) bool {
	return key == sourceIPKey || key == remoteIPKey || key == destinationIPKey
}

// isList reports whether an attribute can have several values. A pattern then matches if it matches one of them.
func isList(attribute string) bool {
	return (strings.HasPrefix(attribute, tokenPrefix) && attribute != userKey) || strings.HasPrefix(attribute, "experimental.")
}

// matches reports whether a pattern in a condition with key matches one value of the condition's attribute. It is the matcher
// behind every answer of this package. A pattern for callers must be the result of [qualify].
func matches(key, pattern, value string) bool {
	switch {
	case isAddress(key):
		return matchesAddress(pattern, value)
	case key == portKey:
		first, last := portRange(pattern)
		port, _ := portRange(value)
		return first <= port && port <= last
	case key == hostKey:
		return MatchesPattern(strings.ToLower(pattern), strings.ToLower(value))
	case isPlain(key, pattern):
		return MatchesPattern(pattern, value)
	}
	return globOf(key, pattern).matches(value)
}

// isPlain reports whether pattern has the meaning that [MatchesPattern] gives it.
func isPlain(key, pattern string) bool {
	switch key {
	case namespaceKey, serviceAccountKey, trustDomainKey:
		return false
	case pathKey:
		return !strings.Contains(pattern, "{*}") && !strings.Contains(pattern, "{**}")
	case userKey:
		return !strings.HasSuffix(pattern, "*") || strings.HasPrefix(pattern, "*") || !strings.Contains(pattern, "/")
	}
	return true
}

// globOf translates a pattern for text as Istio translates it for Envoy.
func globOf(key, pattern string) glob {
	if key == hostKey {
		pattern = strings.ToLower(pattern)
	}
	if isPlain(key, pattern) {
		return plainGlob(pattern)
	}

	switch key {
	case namespaceKey: // the wildcard isn't confined to the namespace, so *a matches every principal by its "/sa/"
		return joinGlobs("*/ns/"+pattern+"/*", anyText)
	case serviceAccountKey:
		namespace, account, _ := strings.Cut(pattern, "/")
		return slices.Concat(anyText, literal("/ns/"+namespace+"/sa/"+account))
	case trustDomainKey:
		return append(joinGlobs(pattern+"/", anySegment), anyText...)
	case userKey: // the text before the last slash is the whole issuer
		return append(literal(strings.TrimSuffix(pattern, "*")), anySegment...)
	}
	return templateGlob(pattern)
}

func plainGlob(pattern string) glob {
	if pattern == "*" {
		return atLeastOnce(anyText)
	}
	if end, ok := strings.CutPrefix(pattern, "*"); ok {
		return slices.Concat(anyText, literal(end))
	}
	if beginning, ok := strings.CutSuffix(pattern, "*"); ok {
		return append(literal(beginning), anyText...)
	}
	return literal(pattern)
}

// templateGlob translates a path template, in which {*} stands for one segment, and {**} for any number of segments.
func templateGlob(template string) (g glob) {
	for i, segment := range strings.Split(template, "/") {
		if i > 0 {
			g = append(g, literal("/")...)
		}
		switch segment {
		case "{*}":
			g = append(g, atLeastOnce(glob{{bytes: segmentBytes, isRepeated: true}})...)
		case "{**}":
			g = append(g, element{bytes: segmentBytes + "/", isRepeated: true})
		default:
			g = append(g, literal(segment)...)
		}
	}
	return g
}

// qualify returns what a pattern means in a policy in namespace, on a cluster in trustDomain.
func qualify(key, pattern, namespace, trustDomain string) string {
	switch {
	case key == principalKey:
		return ResolveAlias(pattern, trustDomain)
	case key == serviceAccountKey && !strings.Contains(pattern, "/"):
		return namespace + "/" + pattern
	}
	return pattern
}

// matchesAddress reports whether a range contains an address, or all of another range.
func matchesAddress(pattern, value string) bool {
	outer, inner := rangeOf(pattern), rangeOf(value)
	return outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr())
}

// rangeOf parses an address or a CIDR. If text is neither, the result contains no address.
func rangeOf(text string) netip.Prefix {
	if prefix, err := netip.ParsePrefix(text); err == nil {
		return prefix.Masked()
	}
	address, _ := netip.ParseAddr(text) // the zero address gives an invalid range
	return netip.PrefixFrom(address, address.BitLen())
}

// portRange parses a port, or a NetworkPolicy's range such as 8000-8080. Both were validated when they were written.
func portRange(text string) (first, last int) {
	from, to, _ := strings.Cut(text, "-")
	first, _ = strconv.Atoi(from)
	last, _ = strconv.Atoi(cmp.Or(to, from))
	return first, last
}
