package naming

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/routing"
)

// Subset returns the name of the subset that selects a version, a cluster or
// both, or "" for neither. It is a DNS-1123 label of at most 63 characters. A
// version with one label whose key has no dash is written out: version-v2. A name
// that is long, or that could mean another selection too, ends in two dashes and a
// hash.
func Subset(version *routing.Version, cluster string) string {
	if version == nil && !strings.Contains(cluster, "/") {
		return cluster // no cluster, or several
	}
	var words, exact []string
	if version != nil {
		for _, key := range slices.Sorted(maps.Keys(version.Labels)) {
			value := version.Labels[key]
			words = append(words, key[strings.LastIndexByte(key, '/')+1:], value)
			exact = append(exact, key, value)
		}
	}
	if cluster != "" {
		words = append(words, "on", cluster)
		exact = append(exact, "", cluster)
	}

	plain := strings.Join(exact, "-")
	if cluster == "" && len(exact) == 2 && DNSLabel(plain) == plain && exact[1] != "" && len(plain) <= maxObjectName &&
		!strings.Contains(exact[0], "-") && !strings.Contains(plain, "--") {
		return plain
	}
	hash := Hash(strings.Join(exact, "\x00"))[:8]
	room := maxObjectName - len("--") - len(hash)
	words = slices.DeleteFunc(words, func(w string) bool { return DNSLabel(w) == "" })
	return joinWords(words[:min(len(words), 8)], room) + "--" + hash
}

// Cluster returns provider/cluster as the value of a label: provider.cluster,
// with a hash if that is too long or could mean another cluster too.
func Cluster(cluster string) string {
	provider, name, _ := strings.Cut(cluster, "/")
	value := provider + "." + name
	if len(value) <= maxObjectName && !strings.Contains(provider+name, ".") {
		return value
	}
	hash := Hash(cluster)
	return value[:min(len(value), maxObjectName-len(hash)-1)] + "." + hash
}
