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

var effectNames = map[intent.Effect]string{
	intent.Created:   "created",
	intent.Replaced:  "updated",
	intent.Unchanged: "unchanged",
	intent.Deleted:   "deleted",
}

// EffectName is how the command line names an effect.
func EffectName(e intent.Effect) string { return effectNames[e] }

// IsDelivered reports whether clusters get objects of a kind, so that its objects have a delivery status.
func IsDelivered(kind intent.Kind) bool {
	return kind != intent.KindCluster && kind != intent.KindProject && kind != intent.KindRoleBinding && kind != intent.KindLogicalCloud
}

// PrintResult prints the preview of a dry run, or the effects of a write and the rollouts that it starts or repeats.
func PrintResult(cmd *cobra.Command, f Format, result client.WriteResult) error {
	if result.Preview != nil {
		return PrintPreview(cmd.OutOrStdout(), cmd.ErrOrStderr(), f, result.Preview)
	}
	changes := []Change{}
	if result.Rollout != "" && !slices.Contains(result.Running, result.Rollout) {
		changes = append(changes, Change{intent.Path("/v2/rollouts/" + result.Rollout), "started"})
	}
	for _, r := range result.Results {
		changes = append(changes, Change{r.Path, EffectName(r.Effect)})
	}
	for _, name := range result.Running {
		changes = append(changes, Change{intent.Path("/v2/rollouts/" + name), "running"})
	}

	defer PrintWarnings(cmd.ErrOrStderr(), result.Warnings)
	return PrintValue(cmd.OutOrStdout(), f, changes, func(w io.Writer) {
		for _, c := range changes {
			fmt.Fprintf(w, "%-9s %s\n", c.Effect, document.Name(c.Path))
		}
	})
}

// PointToDeletionStatus says how to see that the deleted intents are gone from the clusters.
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
	fmt.Fprintf(stderr, "A deleted intent stays in force until each cluster has confirmed the deletion. To wait for that:\n  meshwright wait --for=deleted %s\n", name)
}
