package naming

import (
	"maps"
	"slices"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// Subset returns the name of the subset that selects a version, a cluster or both, or "" for neither. The name
// is a DNS-1123 label of at most 63 characters. A version with a single label whose key has no dash gets a
// plain name, such as version-v2. A name that would be too long or ambiguous ends in two dashes and a hash.
func Subset(version *v1.Version, cluster string) string {
	if version == nil && !strings.Contains(cluster, "/") {
		return cluster // either empty or a name that represents several clusters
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
	isOneLabel := cluster == "" && len(exact) == 2 && exact[1] != ""
	isValidName := DNSLabel(plain) == plain && len(plain) <= maxObjectName
	isUnambiguous := isOneLabel && !strings.Contains(exact[0], "-") && !strings.Contains(plain, "--")
	if isValidName && isUnambiguous {
		return plain
	}
	hash := Hash(strings.Join(exact, "\x00"))[:8]
	room := maxObjectName - len("--") - len(hash)
	words = slices.DeleteFunc(words, func(w string) bool { return DNSLabel(w) == "" })
	return joinWords(words[:min(len(words), 8)], room) + "--" + hash
}

// Cluster converts provider/cluster to the label value provider.cluster. It appends a hash if the value would
// be too long or ambiguous.
func Cluster(cluster string) string {
	provider, name, _ := strings.Cut(cluster, "/")
	value := provider + "." + name
	if len(value) <= maxObjectName && !strings.Contains(provider+name, ".") {
		return value
	}
	hash := Hash(cluster)
	return value[:min(len(value), maxObjectName-len(hash)-1)] + "." + hash
}
