package clustercmd

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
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

A name such as shop-3 uses the default provider, edge. To use another provider, write the name as acme/shop-3.`

// recordFlags are the flags that describe a cluster.
type recordFlags struct {
	labels  map[string]string
	spec    v1.ClusterSpec
	gateway []string // the addresses of the east-west gateway
}

// record returns the cluster record that the flags describe, or nil if no flag was specified.
func (f recordFlags) record(name string) *intent.Object {
	if reflect.ValueOf(f).IsZero() {
		return nil
	}
	if len(f.gateway) > 0 {
		f.spec.Gateways = []v1.Gateway{{Name: "eastwestgateway", Role: v1.EastWest, Addresses: f.gateway}}
	}
	return &intent.Object{Metadata: intent.Metadata{Name: name, Labels: f.labels}, Spec: &f.spec}
}

func newAdd(conn *cli.Connection) *cobra.Command {
	var f recordFlags
	var options client.AddClusterOptions
	var network string
	var reportsFailedCalls bool
	cmd := &cobra.Command{
		Use:   "add CLUSTER",
		Short: "Register a cluster and print the script that joins it to the fleet",
		Long:  addLong,
		Example: "  meshwright cluster add shop-1 --label tier=shop > join.sh\n" +
			"  meshwright cluster add depot --region eu-north --zone eu-north-1 --gateway-address 192.0.2.10 > join.sh",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, cluster, err := openCluster(conn, args[0])
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("network") {
				f.spec.Network = &network
			}
			if cmd.Flags().Changed("report-failed-calls") {
				f.spec.ReportFailedCalls = &reportsFailedCalls
			}
			token, err := c.AddCluster(cmd.Context(), cluster, f.record(cluster.Name()), options)
			if err != nil {
				return err
			}
			return printScript(cmd, token, describeAddition(token))
		},
	}
	flags := cmd.Flags()
	flags.StringToStringVar(&f.labels, "label", nil, "The cluster's `KEY=VALUE` labels, which placements use to select clusters.")
	flags.StringVar(&network, "network", "", "The Istio `network`. Defaults to the cluster's name.")
	flags.StringVar(&f.spec.Region, "region", "", "The `region` of the cluster's Kubernetes nodes.")
	flags.StringVar(&f.spec.Zone, "zone", "", "The `zone` of the cluster's Kubernetes nodes.")
	flags.StringVar(&f.spec.TrustDomain, "trust-domain", "", "The trust `domain` of the cluster's pods. Defaults to a domain unique to the cluster, such as shop-1.mesh.internal.")
	flags.StringVar((*string)(&f.spec.MeshCA), "mesh-ca", "", "The `source` of istiod's CA: hub or cluster. Defaults to hub if the hub has an issuing CA.")
	flags.StringSliceVar(&f.gateway, "gateway-address", nil, "The `addresses` at which other clusters reach the east-west gateway. By default, the cluster has no gateway.")
	flags.BoolVar(&f.spec.Planned, "planned", false, "Mark the cluster as planned. It receives no calls from other clusters until you remove the planned field from its record.")
	flags.BoolVar(&reportsFailedCalls, "report-failed-calls", true, "Make the proxies of a new cluster report failed calls to the agent.")
	flags.BoolVar(&options.ExistingIstio, "existing-istio", false, "The cluster already runs Istio. Change the defaults to no network, the trust domain cluster.local, and no reports of failed calls.")
	flags.DurationVar(&options.ValidFor, "valid-for", time.Hour, "How long the join token is valid, at most 168h.")
	flags.BoolVar(&options.Replace, "replace", false, replaceUsage)
	cli.AddConfirmFlag(flags, &options.Confirm)
	return conn.AddTo(cli.AllowKind(cmd, intent.KindCluster))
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
	return fmt.Sprintf("Cluster %s %sRun the script against the cluster before %s.", intent.FormatClusters(token.Cluster), outcome, cli.FormatTime(token.ExpiresAt))
}

// printScript prints token's script to standard output, and note to standard error.
func printScript(cmd *cobra.Command, token response.JoinToken, note string) error {
	cli.PrintWarnings(cmd.ErrOrStderr(), token.Warnings)
	fmt.Fprintln(cmd.ErrOrStderr(), note)
	_, err := fmt.Fprint(cmd.OutOrStdout(), token.Script)
	return err
}
