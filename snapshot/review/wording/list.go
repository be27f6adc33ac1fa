package wording

import (
	"strings"

	"github.com/meshwright/meshwright/api/response"
)

// ListClusters joins the names of a few clusters, or the descriptions of groups, for use in a sentence. It omits
// the default provider.
func ListClusters(groups []response.ClusterGroup, names []string) string {
	words := make([]string, len(names))
	for i, name := range names {
		if name == response.OwnCluster {
			words[i] = "its own cluster"
		} else {
			words[i] = response.DescribeClusters(groups, name)
		}
	}
	return JoinWith(words, " and ")
}

// JoinOr joins words to a list such as "a, b or c".
func JoinOr(words []string) string { return JoinWith(words, " or ") }

// JoinWith joins words with commas, and the last two with last.
func JoinWith(words []string, last string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + last + words[len(words)-1]
}
