package clustercmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/input"
	"github.com/meshwright/meshwright/snapshot/check/analysis"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const analyzeLong = `Print the findings of Istio's analyzers about Istio resources: on all clusters, on one cluster, or in files. These are
the analyzers of istioctl analyze. They find conflicts between objects, such as two VirtualServices for one host,
or a route to a host that is not there. https://istio.io/latest/docs/reference/config/analysis explains the codes.
They look at the objects that a cluster should have, whether it has confirmed them or not.

Files hold Kubernetes objects, such as kubectl get -o yaml prints them, and no server is asked. Give the Services of
the cluster as well, if you can: without them, nobody can say which of their hosts are missing.

If there are errors, and not only warnings, the exit code is 79, like that of istioctl.`

func newAnalyze(conn *cli.Connection) *cobra.Command {
	var files input.Input
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:   "analyze [CLUSTER | -f FILE]",
		Short: "Analyze Istio objects for conflicts and broken references",
		Long:  analyzeLong,
		Example: "  meshwright analyze                # all clusters\n" +
			"  meshwright analyze shop-1\n" +
			"  kubectl get services,virtualservices,destinationrules -A -o yaml | meshwright analyze -f -",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var found response.FindingList
			var err error
			switch {
			case len(files.Names) > 0 && len(args) > 0:
				return cli.Usagef("give a cluster or files, not both: apply --dry-run analyzes new objects on a cluster")
			case len(files.Names) > 0:
				found, err = analyzeFiles(cmd, files)
			default:
				found, err = analyzeClusters(cmd, conn, args)
			}
			if err != nil {
				return err
			}
			if err := cli.PrintValue(cmd.OutOrStdout(), f, found, func(w io.Writer) { writeFindings(w, found) }); err != nil {
				return err
			}
			return checkFindings(found)
		},
	}
	cli.AddInputFlags(cmd, &files)
	cli.AddOutputFlag(cmd, &f, "The output format.")
	return cli.TakeCluster(conn, cmd)
}

// analyzeClusters asks the server about one cluster, or about all.
func analyzeClusters(cmd *cobra.Command, conn *cli.Connection, args []string) (found response.FindingList, err error) {
	var cluster intent.Path
	if len(args) > 0 {
		if cluster, err = cli.ParseCluster(args[0]); err != nil {
			return found, err
		}
	}
	c, err := conn.Open()
	if err != nil {
		return found, err
	}
	result, err := c.Analysis(cmd.Context(), cluster)
	return result.FindingList, err
}

// analyzeFiles analyzes the Kubernetes objects in files.
func analyzeFiles(cmd *cobra.Command, files input.Input) (response.FindingList, error) {
	manifests, err := readManifests(cmd, files)
	if err != nil {
		return response.FindingList{}, err
	}
	var objects []resource.Config
	hasServices := false
	for _, manifest := range manifests {
		o, err := resource.ParseManifest(manifest.Object)
		if err != nil {
			return response.FindingList{}, cli.Usagef("%w", err)
		}
		if o == nil {
			continue // of a kind that no analyzer reads
		}
		hasServices = hasServices || o.Type.ID == resource.Service
		objects = append(objects, *o)
	}
	found := response.FindingList{Findings: []response.Finding{}}
	for _, f := range analysis.Analyze(objects, hasServices) {
		found.Findings = append(found.Findings, response.Finding{Level: f.Level, Code: f.Code, Kind: f.Kind, Namespace: f.Namespace, Name: f.Name, Message: f.Message})
	}
	return found, nil
}

func writeFindings(w io.Writer, f response.FindingList) {
	if len(f.Findings) == 0 {
		fmt.Fprintln(w, "Nothing was found.")
	} else {
		cli.WriteRow(w, "LEVEL", "CODE", "KIND", "NAMESPACE", "NAME", "CLUSTERS", "MESSAGE")
	}
	for _, found := range f.Findings {
		cli.WriteRow(w, found.Level, found.Code, found.Kind, found.Namespace, found.Name, strings.Join(found.Clusters, ", "), found.Message)
	}
	cli.PrintGroupHint(w, f.ClusterGroups)
	if f.LeftOut > 0 {
		fmt.Fprintf(w, "%d clusters were left out, because there are too many objects: name one to analyze it.\n", f.LeftOut)
	}
}

// checkFindings returns an error if a finding has the level Error.
func checkFindings(f response.FindingList) error {
	n := 0
	for _, found := range f.Findings {
		if found.Level == "Error" {
			n++
		}
	}
	switch n {
	case 0:
		return nil
	case 1:
		return &cli.FindingsError{Message: "Istio's analyzers have found an error"}
	}
	return &cli.FindingsError{Message: fmt.Sprintf("Istio's analyzers have found %d errors", n)}
}
