package clustercmd

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const addLong = `Register a cluster and print a shell script that joins it to the fleet.

The script installs the agent with a new join token, istiod and the gateways. If the cluster already runs Istio, specify
--existing-istio: the script then installs only the agent. The first lines of the script list its prerequisites. The
script is written to standard output, and all other messages to standard error.

The flags set the labels and the main fields of the cluster record. To set other fields, apply the cluster record
first and then run this command without those flags. In both cases, the command fills in and prints the network, the
trust domain and reportFailedCalls if the record omits them. It never changes a cluster that has connected.

You can repeat the command, but it never changes a value in an existing record. If the cluster's agent is connected, the
script has no join token unless you specify --replace.

With --shared, many clusters can run the same script, each with its name in the environment variable CLUSTER. A cluster
is registered when you approve its agent, with the given labels and locality, and with an east-west gateway.

With --token-only, you install the agent yourself. It exchanges the token for a certificate, which it then renews.

A name such as shop-3 uses the default provider, edge. To use another provider, write the name as acme/shop-3.`

// recordFlags are the flags that describe a cluster.
type recordFlags struct {
	labels  map[string]string
	spec    v1.ClusterSpec
	gateway []string // the addresses of the east-west gateway
}

// record returns the cluster record that the flags describe, or nil if no flag was specified.
func (f recordFlags) record(name string) (*intent.Object, error) {
	if reflect.ValueOf(f).IsZero() {
		return nil, nil
	}
	if len(f.gateway) > 0 {
		hosts, port, err := cli.SplitPort("--gateway-address", f.gateway, field.CheckDialedHost)
		if err != nil {
			return nil, err
		}
		f.spec.Gateways = []v1.Gateway{{Name: "eastwestgateway", Role: v1.EastWest, Addresses: hosts, Ports: &v1.GatewayPorts{TLS: port}}}
	}
	return &intent.Object{Metadata: intent.Metadata{Name: name, Labels: f.labels}, Spec: &f.spec}, nil
}

// adder holds the flags of the command add.
type adder struct {
	conn *cli.Connection
	recordFlags
	options client.AddClusterOptions

	network, trustDomainSuffix                string
	reportsFailedCalls, isShared, isTokenOnly bool
}

func newAdd(conn *cli.Connection) *cobra.Command {
	f := &adder{conn: conn}
	cmd := &cobra.Command{
		Use:        "add (CLUSTER | --shared [PROVIDER])",
		SuggestFor: []string{"token", "join", "create"},
		Short:      "Register a cluster and print the script that joins it to the fleet",
		Long:       addLong,
		Example: "  meshwright cluster add shop-1 --label tier=shop > join.sh\n" +
			"  meshwright cluster add depot --region eu-north --zone eu-north-1 --gateway-address 192.0.2.10 > join.sh\n" +
			"  meshwright cluster add --shared --label tier=shop --trust-domain-suffix shops.example > shops.sh\n" +
			"  meshwright cluster add --token-only shop-1 > token",
		Args: func(cmd *cobra.Command, args []string) error {
			if f.isShared {
				return cobra.MaximumNArgs(1)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: f.run,
	}
	flags := cmd.Flags()
	flags.StringToStringVar(&f.labels, "label", nil, "The cluster's `KEY=VALUE` labels, which placements use to select clusters.")
	flags.StringVar(&f.network, "network", "", "The Istio `network`. Defaults to the cluster's name.")
	flags.StringVar(&f.spec.Region, "region", "", "The `region` of the cluster's Kubernetes nodes.")
	flags.StringVar(&f.spec.Zone, "zone", "", "The `zone` of the cluster's Kubernetes nodes.")
	flags.StringVar(&f.spec.TrustDomain, "trust-domain", "",
		"The trust `domain` of the cluster's pods. Defaults to a domain unique to the cluster, such as shop-1.mesh.internal.")
	flags.StringVar((*string)(&f.spec.MeshCA), "mesh-ca", "",
		"The `source` of istiod's CA: hub or cluster. Defaults to hub if the hub has an issuing CA.")
	flags.StringSliceVar(&f.gateway, "gateway-address", nil,
		"The `addresses` at which other clusters reach the east-west gateway, as HOST or HOST:PORT. A port from 30000 to 32767 is a node port. By default, the cluster has no gateway.")
	flags.BoolVar(&f.spec.Planned, "planned", false,
		"Mark the cluster as planned. It receives no calls from other clusters until you remove the planned field from its record.")
	flags.BoolVar(&f.reportsFailedCalls, "report-failed-calls", true, "Make the proxies of a new cluster report failed calls to the agent.")
	flags.BoolVar(&f.options.ExistingIstio, "existing-istio", false,
		"The cluster already runs Istio. Change the defaults to no network, the trust domain cluster.local, and no reports of failed calls.")
	flags.DurationVar(&f.options.ValidFor, "valid-for", 0,
		"How long the join token is valid. Defaults to 1h, and can be up to 168h. With --shared, it defaults to 168h, and can be up to 2160h.")
	flags.BoolVar(&f.options.Replace, "replace", false,
		"Issue the token even if the cluster has a connected agent. That agent's certificate is revoked when the token is used.")
	flags.BoolVar(&f.isTokenOnly, "token-only", false, "Print only a join token for a registered cluster, and leave its record unchanged.")
	flags.BoolVar(&f.isShared, "shared", false, "Print a script that many clusters can run.")
	flags.StringVar(&f.trustDomainSuffix, "trust-domain-suffix", "",
		"With --shared, the parent `domain` of the clusters' trust domains. Defaults to the suffix of global names, such as mesh.internal.")
	cli.AddConfirmFlag(flags, &f.options.Confirm)
	return conn.AddTo(cli.AllowKind(cmd, intent.KindCluster))
}

func (f *adder) run(cmd *cobra.Command, args []string) error {
	if !cmd.Flags().Changed("valid-for") {
		f.options.ValidFor = time.Hour
		if f.isShared {
			f.options.ValidFor = 7 * 24 * time.Hour
		}
	}
	switch {
	case f.isShared:
		return f.printSharedScript(cmd, append(args, intent.DefaultProvider)[0])
	case f.isTokenOnly:
		return f.printToken(cmd, args[0])
	case f.trustDomainSuffix != "":
		return cli.Usagef("--trust-domain-suffix requires --shared; for one cluster, use --trust-domain")
	}

	c, cluster, err := openCluster(f.conn, args[0])
	if err != nil {
		return err
	}
	if cmd.Flags().Changed("network") {
		f.spec.Network = &f.network
	}
	if cmd.Flags().Changed("report-failed-calls") {
		f.spec.ReportFailedCalls = &f.reportsFailedCalls
	}
	record, err := f.record(cluster.Name())
	if err != nil {
		return err
	}
	token, err := c.AddCluster(cmd.Context(), cluster, record, f.options)
	if err != nil {
		return err
	}
	return printScript(cmd, token, describeAddition(token))
}

func (f *adder) printSharedScript(cmd *cobra.Command, provider string) error {
	if err := cli.AllowOnly(cmd, "shared", "label", "region", "zone", "trust-domain-suffix", "valid-for"); err != nil {
		return err
	}
	c, err := f.conn.Open()
	if err != nil {
		return err
	}
	options := client.SharedTokenOptions{Labels: f.labels, Region: f.spec.Region, Zone: f.spec.Zone, TrustDomainSuffix: f.trustDomainSuffix}
	token, err := c.CreateSharedToken(cmd.Context(), provider, options, f.options.ValidFor)
	if err != nil {
		return err
	}
	return printScript(cmd, token, fmt.Sprintf("Clusters can request to join with shared token %s until %s.",
		token.ID, cli.FormatTime(token.ExpiresAt)))
}

func (f *adder) printToken(cmd *cobra.Command, name string) error {
	if err := cli.AllowOnly(cmd, "token-only", "replace", "valid-for"); err != nil {
		return err
	}
	c, cluster, err := openCluster(f.conn, name)
	if err != nil {
		return err
	}
	token, err := c.CreateJoinToken(cmd.Context(), cluster, f.options.ValidFor, f.options.Replace)
	if err != nil {
		return err
	}
	cli.PrintWarnings(cmd.ErrOrStderr(), token.Warnings)
	fmt.Fprintf(cmd.ErrOrStderr(), "This token lets one agent join as cluster %s until %s. Start the agent in the cluster:\n"+
		"  meshwright agent --hub HOST:PORT --join-token-file FILE\nHOST:PORT is the address at which the cluster reaches the hub's --xds-tls-addr.\n",
		intent.FormatClusters(token.Cluster), cli.FormatTime(token.ExpiresAt))
	_, err = fmt.Fprintln(cmd.OutOrStdout(), token.Token)
	return err
}

// describeAddition says what the command has done to the cluster record, and what to do next.
func describeAddition(token response.JoinToken) string {
	outcome := "was already registered"
	if token.Registered {
		outcome = "is registered"
	}
	if len(token.Defaults) > 0 {
		outcome += ". These omitted values were filled in:\n  " + strings.Join(token.Defaults, "\n  ") + "\n"
	} else if token.Registered {
		outcome += ". "
	} else {
		outcome += "; its record is unchanged. "
	}

	advice := "Run the script against the cluster before " + cli.FormatTime(token.ExpiresAt) + "."
	if token.Token == "" {
		advice = "Its agent is connected, so the script has no join token. To replace that agent, add --replace."
	}
	return "Cluster " + intent.FormatClusters(token.Cluster) + " " + outcome + advice
}

// printScript prints token's script to standard output, and note to standard error.
func printScript(cmd *cobra.Command, token response.JoinToken, note string) error {
	cli.PrintWarnings(cmd.ErrOrStderr(), token.Warnings)
	fmt.Fprintln(cmd.ErrOrStderr(), note)
	_, err := fmt.Fprint(cmd.OutOrStdout(), token.Script)
	return err
}
