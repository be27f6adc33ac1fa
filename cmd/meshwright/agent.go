package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/server/agent"
)

const agentLong = `Run the agent for a cluster. The agent runs in the cluster, next to its istiods.

The agent pulls the cluster's configuration from the hub and serves it to the istiods over xDS. It keeps serving the
last configuration while the hub is unreachable, even after a restart. It applies the objects that xDS can't deliver
to the cluster's API server, and keeps them reconciled.

The agent joins once, with a token from ` + "`meshwright cluster add --token-only CLUSTER`" + `. After that, it renews its
certificate automatically.

Each flag can also be set with the environment variable shown in brackets, or in the YAML file given with --config.`

// agentGCPercent trades CPU for memory: an agent is nearly always idle, and runs on small machines.
const agentGCPercent = 40

// agentOptions holds the agent's configuration and the flags that are not part of it.
type agentOptions struct {
	config     agent.Config
	kubeconfig string // file
	logLevel   string
}

func newAgent(env cli.Environment) *cobra.Command {
	o := agentOptions{config: agent.DefaultConfig(), logLevel: "info"}
	var file string
	flags := o.flags()
	fileFlag := cli.ConfigFlag(&file)
	cmd := &cobra.Command{
		Use:   "agent",
		Short: "Run the agent for a cluster",
		Long:  agentLong,
		Example: "  meshwright agent --hub hub-0.example:15012,hub-1.example:15012 --join-token-file token\n" +
			"  meshwright agent --hub hub.example:15012 --data-dir /var/lib/meshwright-agent",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cli.ReadSettings(flags, fileFlag, env, &file); err != nil {
				return err
			}
			if err := o.finish(cmd); err != nil {
				return cli.Usagef("%w", err)
			}
			cli.SetGCPercent(agentGCPercent)
			return agent.Run(cmd.Context(), o.config)
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().AddFlagSet(fileFlag)
	cmd.Flags().AddFlagSet(flags)
	cmd.AddCommand(newAgentStatus())
	return cmd
}

func newAgentStatus() *cobra.Command {
	address := agent.DefaultConfig().HTTPAddr
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Ask the local agent whether it is connected to the hub",
		Long: "Print the status of the agent on this machine or in this pod, as JSON: its cluster, whether it is connected to the\n" +
			"hub, and the revision that it serves. The command does not call the hub.",
		Example: "  meshwright agent status",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			resp, err := (&http.Client{Timeout: 10 * time.Second}).Get("http://" + address + "/status")
			if err != nil {
				return fmt.Errorf("no agent responds: run this command where the agent runs: %w", err)
			}
			defer resp.Body.Close()
			if resp.StatusCode != http.StatusOK {
				return fmt.Errorf("%s responds with %s: check --http-addr", address, resp.Status)
			}
			_, err = io.Copy(cmd.OutOrStdout(), resp.Body)
			return err
		},
	}
	cmd.Flags().StringVar(&address, "http-addr", address, "The `address` on which the agent serves /status.")
	return cmd
}

// flags creates the flags, each of which can also be set by an environment variable.
func (o *agentOptions) flags() *pflag.FlagSet {
	c := &o.config
	flags := pflag.NewFlagSet("agent", pflag.ContinueOnError)
	flags.SortFlags = false
	text := func(value *string, name, usage string) { flags.StringVar(value, name, *value, usage) }
	list := func(value *[]string, name, usage string) { flags.StringSliceVar(value, name, *value, usage) }

	list(&c.Hubs, "hub", "Comma-separated `addresses` of the hub: each node's --xds-tls-addr, or a TCP proxy in front of the nodes.")
	text(&c.Token, "join-token",
		"The join `token` that is exchanged for the first certificate. Other users of this machine can read command lines, so prefer the environment variable or --join-token-file.")
	text(&c.TokenFile, "join-token-file",
		"The `file` that contains the join token. The agent joins again when the file contains a new token.")
	text(&c.DataDir, "data-dir", "The `directory` that stores the certificate and the last configuration.")
	text(&c.StateSecret, "state-secret",
		"The `name` of a Secret in the agent's namespace that stores the certificate and the last configuration, instead of --data-dir.")
	text(&o.kubeconfig, "kubeconfig",
		"The kubeconfig `file` for the cluster's API server. Defaults to the pod's service account. Without either, the agent only relays configuration to istiod.")
	flags.BoolVar(&c.RelayOnly, "relay-only", false,
		"Only relay configuration to istiod. Don't apply objects to the API server or collect facts from it.")
	list(&c.SecretNamespaces, "secret-namespaces",
		"Comma-separated `namespaces` in which the agent applies Secrets. Defaults to all namespaces.")
	flags.BoolVar(&c.ForceConflicts, "force-conflicts", false,
		"Overwrite fields that other tools manage, even in objects that the agent did not create.")

	list(&c.XDSAddrs, "xds-addr", "Comma-separated `addresses` on which to serve xDS to istiods without TLS.")
	text(&c.XDSTLSAddr, "xds-tls-addr", "The `address` on which to serve xDS to istiods over TLS. Requires --xds-cert.")
	text(&c.XDSCert, "xds-cert", "PEM `file` with the certificate for --xds-tls-addr. It is reloaded when it changes.")
	text(&c.XDSKey, "xds-key", "PEM `file` with the private key for --xds-cert.")
	text(&c.HTTPAddr, "http-addr", "The `address` on which to serve /healthz, /readyz, /status and /metrics.")
	text(&c.FailedCallsAddr, "failed-calls-addr",
		"The `address` on which to receive the proxies' reports of failed calls, without TLS. Requires access to the API server. By default, the agent receives no reports.")
	list(&c.Insecure, "insecure", agent.Risks.Usage())

	text(&c.IstiodNamespace, "istiod-namespace",
		"The `namespace` of istiod's pods. The agent finds them in the API server, and reports which objects they use.")
	text(&c.IstiodSelector, "istiod-selector",
		"Comma-separated `labels` that select among the pods with the label app=istiod in --istiod-namespace.")
	list(&c.Istiods.URLs, "istiod",
		"Comma-separated `URLs` of the istiods' monitoring ports, such as http://istiod.istio-system:15014. Overrides --istiod-namespace, for an agent that can't watch istiod's pods. The URLs must resolve to every replica, as a headless Service does.")
	text(&c.Istiods.TokenFile, "istiod-token-file",
		"The `file` with a service account token, which istiod requires from callers on other hosts.")
	text(&o.logLevel, "log-level", "The lowest `level` to log: debug, info, warn or error.")
	cli.AddVariables(flags)
	return flags
}

// finish completes and validates the configuration.
func (o *agentOptions) finish(cmd *cobra.Command) (err error) {
	if o.config.Logger, err = cli.NewLogger(cmd, o.logLevel, "agent"); err != nil {
		return err
	}
	o.config.Istiods.AgentVersion = version
	if err := o.config.Validate(); err != nil {
		return err
	}
	if o.config.Kubernetes, o.config.Namespace, err = cli.ReadKubeconfig(o.kubeconfig); err != nil {
		return err
	}
	if o.config.IsIPv6Only, err = agent.IsInIPv6OnlyPod(); err != nil {
		return err
	}
	if o.config.FailedCallsAddr != "" && o.config.Kubernetes == nil {
		return errors.New("--failed-calls-addr requires --kubeconfig, because the agent must watch the pods that send reports")
	}
	return o.config.CheckFiles()
}
