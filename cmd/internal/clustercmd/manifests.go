package clustercmd

import (
	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/input"
)

// readManifests reads Kubernetes objects from in, and prints the skipped files to stderr.
func readManifests(cmd *cobra.Command, in input.Input, defaultNamespace string) ([]unstructured.Unstructured, error) {
	in.Stdin = cmd.InOrStdin()
	objects, omissions, err := input.ReadManifests(in, defaultNamespace)
	if err != nil {
		return nil, cli.Usagef("%w", err)
	}
	cli.PrintOmissions(cmd.ErrOrStderr(), omissions)
	return objects, nil
}
