package clustercmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const gatewaysLong = `Compare the gateway addresses that agents last reported with the cluster records.

Without arguments, the command lists the gateways whose reported addresses are not in the record, and counts the
others. With arguments, it lists all east-west and ingress gateways of those clusters.

A report never changes a record. With --documents, the command prints the complete documents of the clusters whose
gateways have no address yet, with the reported addresses filled in. Apply these documents, or commit them to Git.
A stolen agent can report any address, so the command leaves out addresses that are invalid, or that another cluster
also claims.`

func newGateways(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	var printsDocuments, replace bool
	cmd := &cobra.Command{
		Use:   "gateways [CLUSTER...]",
		Short: "Show the gateway addresses that agents report",
		Long:  gatewaysLong,
		Example: "  meshwright cluster gateways\n" +
			"  meshwright cluster gateways --documents | meshwright apply -f -\n" +
			"  meshwright cluster gateways shop-17 --documents --replace > shop-17.yaml",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			switch {
			case replace && !printsDocuments:
				return cli.Usagef("--replace requires --documents")
			case replace && len(args) == 0:
				return cli.Usagef("--replace requires the names of the clusters, because a gateway behind NAT or a tunnel reports an address that other clusters can't reach")
			case printsDocuments && cmd.Flags().Changed("output"):
				return cli.Usagef("-o cannot be used with --documents, which prints YAML")
			}
			gateways, err := c.GatewayAddresses(cmd.Context())
			if err == nil && len(args) > 0 {
				gateways, err = gatewaysOf(gateways, args)
			}
			if err != nil {
				return err
			}
			if printsDocuments {
				return printChangedRecords(cmd, c, gateways, replace)
			}
			return cli.PrintValue(cmd.OutOrStdout(), f, gateways, func(w io.Writer) { writeGateways(w, gateways, len(args) > 0) })
		}),
	}
	cli.AddOutputFlag(cmd, &f, "The output format. Only yaml and json list every gateway.")
	cmd.Flags().BoolVar(&printsDocuments, "documents", false, "Print the changed cluster records as documents.")
	cmd.Flags().BoolVar(&replace, "replace", false,
		"With --documents, also replace the named clusters' recorded addresses if they differ. This breaks the calls to a gateway that is behind NAT or a tunnel.")
	return cli.TakeCluster(conn, cmd)
}

// gatewaysOf returns the gateways of the clusters that args name.
func gatewaysOf(gateways []response.GatewayAddresses, args []string) ([]response.GatewayAddresses, error) {
	isNamed := map[string]bool{}
	for _, arg := range args {
		cluster, err := cli.ParseCluster(arg)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(gateways, func(g response.GatewayAddresses) bool { return g.Cluster == cluster.ClusterName() }) {
			return nil, fmt.Errorf("no gateway found for cluster %s: check that the cluster is in service, and that its record has an east-west or ingress gateway",
				cluster.ShortClusterName())
		}
		isNamed[cluster.ClusterName()] = true
	}
	return slices.DeleteFunc(gateways, func(g response.GatewayAddresses) bool { return !isNamed[g.Cluster] }), nil
}

// addressStates describes the states in the order in which they are printed.
var addressStates = []struct {
	state    response.AddressState
	meaning  string
	isListed bool // by default; otherwise the gateways are only counted
}{
	{response.AddressNew, "the record has no address; --documents fills it in", true},
	{response.AddressDiffers, "the record has another address; to overwrite it, name the cluster and add --documents --replace", true},
	{response.AddressConflict, "another cluster claims the address too; find out which one has it, and edit that record", true},
	{response.AddressInvalid, "the reported address can't be used; check the gateway's Service", true},
	{response.AddressUnassigned, "the gateway has no Service with an external address", false},
	{response.AddressNotReported, "no agent with access to Kubernetes has reported on the gateway", false},
	{response.AddressHostName, "the record has a host name, which is not compared", false},
	{response.AddressMatches, "the record has the reported address", false},
}

// writeGateways writes a table of gateways, followed by the number of gateways in each state.
func writeGateways(w io.Writer, gateways []response.GatewayAddresses, listsAll bool) {
	var listed []response.GatewayAddresses
	var summary []string
	for _, s := range addressStates {
		matching := gatewaysIn(gateways, s.state)
		if s.isListed || listsAll {
			listed = append(listed, matching...)
		}
		if len(matching) > 0 {
			summary = append(summary, fmt.Sprintf("%d %s: %s", len(matching), s.state, s.meaning))
		}
	}

	if len(listed) > 0 {
		cli.WriteRow(w, "CLUSTER", "GATEWAY", "RECORDED", "REPORTED", "STATE")
		for _, g := range listed {
			cli.WriteRow(w, intent.FormatClusters(g.Cluster), g.Gateway, strings.Join(g.Recorded, ","),
				strings.Join(g.Reported, ","), describeAddressState(g))
		}
		fmt.Fprintln(w)
	}
	if len(summary) == 0 {
		summary = []string{"No cluster record has an east-west or ingress gateway."}
	}
	fmt.Fprintln(w, strings.Join(summary, "\n"))
}

func gatewaysIn(gateways []response.GatewayAddresses, state response.AddressState) []response.GatewayAddresses {
	return slices.DeleteFunc(slices.Clone(gateways), func(g response.GatewayAddresses) bool { return g.State != state })
}

func describeAddressState(g response.GatewayAddresses) string {
	switch {
	case g.ClaimedBy != "":
		return fmt.Sprintf("%s with %s", g.State, intent.FormatClusters(g.ClaimedBy))
	case g.Message != "":
		return fmt.Sprintf("%s: %s", g.State, g.Message)
	}
	return string(g.State)
}

// printChangedRecords prints the documents of the clusters whose gateways receive their reported addresses. It
// warns about the reported addresses that it leaves out.
func printChangedRecords(cmd *cobra.Command, c *client.Client, gateways []response.GatewayAddresses, replace bool) error {
	changes := map[intent.Path][]response.GatewayAddresses{}
	for _, s := range addressStates {
		var omitted []string
		for _, g := range gatewaysIn(gateways, s.state) {
			if g.State == response.AddressNew || (g.State == response.AddressDiffers && replace) {
				cluster := intent.ParseClusterName(g.Cluster)
				changes[cluster] = append(changes[cluster], g)
			} else if s.isListed || (g.State == response.AddressUnassigned && len(g.Recorded) == 0) {
				omitted = append(omitted, g.Cluster)
			}
		}
		if len(omitted) > 0 {
			cli.Warn(cmd.ErrOrStderr(), fmt.Sprintf("skipped %s: %s", cli.ListClusters(slices.Compact(omitted)), s.meaning))
		}
	}
	if len(changes) == 0 {
		_, err := fmt.Fprintln(cmd.ErrOrStderr(), "No cluster record changes.")
		return err
	}

	records, _, err := c.Documents(cmd.Context(), document.Reference{Kind: intent.KindCluster}, "")
	if err != nil {
		return err
	}
	records = slices.DeleteFunc(records, func(record map[string]any) bool { return changes[document.PathOf(record)] == nil })
	for _, record := range records {
		for _, g := range changes[document.PathOf(record)] {
			setAddresses(record, g.Gateway, g.Reported)
		}
	}
	text, err := document.WriteYAML(records...)
	if err == nil {
		_, err = cmd.OutOrStdout().Write(text)
	}
	return err
}

// setAddresses sets a gateway's addresses in a cluster's document. It edits the untyped document, so that the fields
// of a newer hub are kept.
func setAddresses(record map[string]any, gateway string, addresses []string) {
	var values []any
	for _, address := range addresses {
		values = append(values, address)
	}
	spec, _ := record["spec"].(map[string]any)
	gateways, _ := spec["gateways"].([]any)
	for _, item := range gateways {
		if g, _ := item.(map[string]any); g["name"] == gateway {
			g["addresses"] = values
		}
	}
}
