package cli

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/client"
)

// Change is the effect of a command on one object.
type Change struct {
	Path   intent.Path `json:"path"`
	Effect string      `json:"effect"`
}

// IsDelivered reports whether objects of the kind produce configuration for clusters, and so have a delivery status.
func IsDelivered(kind intent.Kind) bool {
	return !slices.Contains([]intent.Kind{intent.KindCluster, intent.KindProject, intent.KindRoleBinding, intent.KindLogicalCloud}, kind)
}

// PrintResult prints the result of a write: the preview for a dry run, and otherwise the changed objects and the rollouts
// that deliver the changes. After it has printed a preview, it returns an error if the write would be rejected.
func PrintResult(cmd *cobra.Command, f Format, result client.WriteResult) error {
	if result.Preview != nil {
		if err := PrintPreview(cmd.OutOrStdout(), cmd.ErrOrStderr(), f, result.Preview); err != nil {
			return err
		}
		return RejectionOf(result.Preview)
	}
	changes := []Change{}
	if result.Rollout != "" {
		changes = append(changes, Change{intent.Path("/v2/rollouts/" + result.Rollout), "started"})
	}
	for _, r := range result.Results {
		changes = append(changes, Change{r.Path, string(r.Effect)})
	}
	for _, name := range result.Running {
		changes = append(changes, Change{intent.Path("/v2/rollouts/" + name), "running"})
	}

	defer printWarnings(cmd.ErrOrStderr(), result.Warnings, f)
	return PrintValue(cmd.OutOrStdout(), f, changes, func(w io.Writer) { writeChanges(w, changes, f) })
}

// writeChanges writes one line for each change. Unless f is FormatWide, it counts the unchanged objects if there are
// many, and the clusters with the same effect if they would fill a screen.
func writeChanges(w io.Writer, changes []Change, f Format) {
	unchanged := string(intent.Unchanged)
	listed := slices.DeleteFunc(slices.Clone(changes), func(c Change) bool { return c.Effect == unchanged })
	if f == FormatWide || len(changes)-len(listed) <= maxListed {
		listed = changes
	}
	clusters := map[string][]string{} // by effect
	for _, c := range listed {
		if c.Path.Kind() == intent.KindCluster && f != FormatWide {
			clusters[c.Effect] = append(clusters[c.Effect], c.Path.ClusterName())
		}
	}
	for _, c := range listed {
		switch alike := clusters[c.Effect]; {
		case c.Path.Kind() != intent.KindCluster || len(alike) <= ScreenLines:
			fmt.Fprintf(w, "%-9s %s\n", c.Effect, document.Name(c.Path))
		case c.Path.ClusterName() == alike[0]:
			fmt.Fprintf(w, "%-9s %d clusters (%s)\n", c.Effect, len(alike), ListClusters(alike))
		}
	}
	if n := len(changes) - len(listed); n > 0 {
		fmt.Fprintf(w, "%-9s %d objects\n", unchanged, n)
	}
}

// PointToDeletionStatus prints the command that waits until the deleted intents are removed from all clusters.
func PointToDeletionStatus(stderr io.Writer, results []response.OperationResult) {
	var tops []intent.Path
	for _, c := range slices.Backward(results) { // parents are deleted last
		if IsDelivered(c.Path.Kind()) && !slices.ContainsFunc(tops, c.Path.IsWithin) {
			tops = append(tops, c.Path)
		}
	}
	if len(tops) == 0 {
		return
	}
	name := "KIND NAME"
	if len(tops) == 1 {
		name = document.Name(tops[0])
	}
	fmt.Fprintf(stderr, "A deleted intent stays in effect until each cluster has acknowledged the deletion. To wait for that:\n  meshwright wait --for=deleted %s\n",
		name)
}
