// Command meshwright-controller applies IntentSets from a Kubernetes cluster to a hub. It is a program of its own,
// because its Kubernetes libraries would make the first build of the meshwright command half as long again.
package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	_ "golang.org/x/crypto/x509roots/fallback" // The container image has no file of public CAs.
	"sigs.k8s.io/controller-runtime/pkg/manager/signals"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright-controller/controller"
)

func main() {
	cli.LimitMemory()
	err := newController(cli.NewEnvironment(os.Environ())).ExecuteContext(signals.SetupSignalHandler())
	if err != nil {
		fmt.Fprintln(os.Stderr, "meshwright-controller:", err)
	}
	os.Exit(cli.ExitCode(err))
}

const controllerLong = `Run the controller for IntentSets. The controller runs in a management cluster, next to Argo CD or Flux.

An IntentSet is a Kubernetes object that carries a directory of documents. The controller applies each generation to
the hub once, in one transaction, and shows the result and the delivery in the object's status.

The controller has no credential for the hub. It uses a short-lived token of each IntentSet's service account, so the
hub must trust the cluster as an OpenID Connect issuer. Several replicas elect a leader.

Each flag can also be set with the environment variable shown in brackets, or in the YAML file given with --config.`

// controllerOptions holds the controller's configuration and the flags that are not part of it.
type controllerOptions struct {
	config     controller.Config
	kubeconfig string // file
	logLevel   string
}

func newController(env cli.Environment) *cobra.Command {
	o := controllerOptions{config: controller.DefaultConfig(), logLevel: "info"}
	var file string
	flags := o.flags()
	fileFlag := cli.ConfigFlag(&file)
	cmd := &cobra.Command{
		Use:     "meshwright-controller",
		Short:   "Run the controller that applies IntentSets from a Kubernetes cluster",
		Long:    controllerLong,
		Example: "  meshwright-controller --server https://hub.example:9018 --ca-file ca.pem",
		Args:    cobra.NoArgs,

		SilenceUsage: true, SilenceErrors: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			delete(env, "MESHWRIGHT_CONTEXT") // a user's shell may set these two for the other program
			delete(env, "MESHWRIGHT_CONTEXTS_FILE")
			if err := cli.CheckVariables(cmd, env); err != nil {
				return err
			}
			if err := cli.ReadSettings(flags, fileFlag, env, &file); err != nil {
				return err
			}
			if err := o.finish(cmd); err != nil {
				return cli.Usagef("%w", err)
			}
			return controller.Run(cmd.Context(), o.config)
		},
	}
	cmd.SetUsageFunc(cli.PrintUsage)
	cmd.Flags().SortFlags = false
	cmd.Flags().AddFlagSet(fileFlag)
	cmd.Flags().AddFlagSet(flags)
	return cmd
}

// flags creates the flags, each of which can also be set by an environment variable.
func (o *controllerOptions) flags() *pflag.FlagSet {
	c := &o.config
	flags := pflag.NewFlagSet("controller", pflag.ContinueOnError)
	flags.SortFlags = false
	flags.StringVar(&c.Server, "server", "", "The `URL` of the hub's REST API. Tokens are sent nowhere else.")
	flags.StringVar(&c.CAFile, "ca-file", "", "PEM `file` with the CAs that verify the hub. Defaults to the system's CAs.")
	flags.StringVar(&c.Audience, "audience", c.Audience, "The `audience` of the tokens. It must be the hub's --oidc-audience.")
	flags.DurationVar(&c.Interval, "interval", c.Interval,
		"The `time` between two checks of an IntentSet for drift and health, and between two attempts to apply a rejected one.")
	flags.StringVar(&o.kubeconfig, "kubeconfig", "",
		"The kubeconfig `file` for the cluster's API server. Defaults to the pod's service account.")
	flags.StringVar(&c.HTTPAddr, "http-addr", c.HTTPAddr, "The `address` on which to serve /healthz and /metrics.")
	flags.StringSliceVar(&c.Insecure, "insecure", nil, controller.Risks.Usage())
	flags.StringVar(&o.logLevel, "log-level", o.logLevel, "The lowest `level` to log: debug, info, warn or error.")
	cli.AddVariables(flags)
	return flags
}

// finish completes and validates the configuration.
func (o *controllerOptions) finish(cmd *cobra.Command) (err error) {
	if o.config.Logger, err = cli.NewLogger(cmd, o.logLevel, "controller"); err != nil {
		return err
	}
	if err := o.config.Validate(); err != nil {
		return err
	}
	if o.config.Kubernetes, o.config.Namespace, err = cli.ReadKubeconfig(o.kubeconfig); err == nil && o.config.Kubernetes == nil {
		return errors.New("--kubeconfig is required outside a pod")
	}
	return err
}
