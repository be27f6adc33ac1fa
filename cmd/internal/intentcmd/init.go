package intentcmd

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/input"
	"github.com/meshwright/meshwright/cmd/internal/scaffold"
)

const initLong = `Generate Group and Service documents from the workloads and Kubernetes Services of one namespace.

The command reads rendered manifests or the output of kubectl get, and does not contact the hub. TODO comments in the
output mark what it could not determine.

Each service starts with "authorization: audit", so its sidecars log undeclared callers instead of refusing them. Run
the command again with --audit-log to add those callers as clients. See docs/tasks/init.md.`

func newInit() *cobra.Command {
	var files input.Input
	var options scaffold.Options
	var auditLog string
	cmd := &cobra.Command{
		Use:   "init -f FILE",
		Short: "Generate documents from Kubernetes manifests",
		Long:  initLong,
		Example: "  helm template orders ./chart | meshwright init -f - -n shop --cluster shop-1 >shop.yaml\n" +
			"  meshwright init -f manifests.yaml --cluster shop-1 --audit-log proxies.log",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(files.Names) == 0 {
				return cli.Usagef("-f is required")
			}
			files.Stdin = cmd.InOrStdin()
			objects, omissions, err := input.ReadManifests(files, "")
			if err != nil {
				return cli.Usagef("%w", err)
			}
			cli.PrintOmissions(cmd.ErrOrStderr(), omissions)

			if auditLog != "" {
				file, err := os.Open(auditLog)
				if err != nil {
					return cli.Usagef("%w", err)
				}
				defer file.Close()
				options.AuditLog = file
			}

			documents, warnings, err := scaffold.Generate(objects, options)
			if err != nil {
				return cli.Usagef("%w", err)
			}
			cli.PrintWarnings(cmd.ErrOrStderr(), warnings)
			_, err = cmd.OutOrStdout().Write(documents)
			return err
		},
	}
	cli.AddInputFlags(cmd, &files)
	flags := cmd.Flags()
	flags.StringVarP(&options.Namespace, "namespace", "n", "", "The apps' `namespace`. Objects in other namespaces are ignored. Defaults to the namespace in the manifests.")
	flags.StringVarP(&options.Project, "project", "p", "default", "The `project` to set in the generated documents.")
	flags.StringVarP(&options.Group, "group", "g", "", "The name of the generated `group`. Defaults to the namespace.")
	flags.StringSliceVar(&options.Clusters, "cluster", nil, "A `cluster` that runs the apps. Can be repeated.")
	flags.StringVar(&auditLog, "audit-log", "", "A `file` with sidecar logs. The callers in its audit lines are added as clients.")
	return cmd
}
