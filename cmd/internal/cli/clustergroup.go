package cli

import (
	"fmt"
	"io"

	"github.com/meshwright/meshwright/api/response"
)

// PrintGroupHint says how to list the members of an answer's groups of clusters, if it has any.
func PrintGroupHint(out io.Writer, groups []response.ClusterGroup) {
	if len(groups) > 0 {
		fmt.Fprintln(out, "With -o yaml, clusterGroups lists the clusters of each group.")
	}
}
