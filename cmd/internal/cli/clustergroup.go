package cli

import (
	"fmt"
	"io"

	"github.com/meshwright/meshwright/api/response"
)

// PrintGroupHint prints how to list the members of the cluster groups in a response. It prints nothing if
// groups is empty.
func PrintGroupHint(out io.Writer, groups []response.ClusterGroup) {
	if len(groups) > 0 {
		fmt.Fprintln(out, "To list the clusters in each group, use -o yaml and see clusterGroups.")
	}
}
