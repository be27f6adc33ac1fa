package clustercmd

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/snapshot/check/analysis"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const analyzeLong = `Print what Istio's analyzers find wrong with Istio resources: on all clusters, on one cluster, or in files. These are
the analyzers of istioctl analyze. They find what is wrong between objects, such as two VirtualServices for one host,
or a route to a host that is not there. https://istio.io/latest/docs/reference/config/analysis explains the codes.

Files hold Kubernetes objects, such as kubectl get -o yaml prints them, and no server is asked. Give the Services of
the cluster as well, if you can: without them, nobody can say which of their hosts are missing.

If there are errors, and not only warnings, the exit code is 79, like that of istioctl.`

func newAnalyze(conn *cli.Connection) *cobra.Command {
	var files documents.Input
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:   "analyze [PROVIDER/CLUSTER | -f FILE]",
		Short: "Print what is wrong between Istio objects",
		Long:  analyzeLong,
		Example: "  meshwright analyze                # all clusters\n" +
			"  meshwright analyze edge/shop-1\n" +
			"  kubectl get services,virtualservices,destinationrules -A -o yaml | meshwright analyze -f -",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
		RunE: func(cmd *cobra.Command, args []string) error {
			var found findings
			var err error
			switch {
			case len(files.Names) > 0 && len(args) > 0:
				return cli.Usagef("give a cluster or files, not both: apply --dry-run tells what is wrong with new objects on a cluster")
			case len(files.Names) > 0:
				found, err = analyzeFiles(cmd, files)
			default:
				found, err = getFindings(cmd, conn, args)
			}
			if err != nil {
				return err
			}
			if err := cli.PrintValue(cmd.OutOrStdout(), f, found, found.writeRows); err != nil {
				return err
			}
			return found.err()
		},
	}
	cli.AddInputFlags(cmd, &files)
	cli.AddOutputFlag(cmd, &f, "How to print.")
	return conn.AddTo(cmd)
}

// findings is what the analyzers have found.
type findings struct {
	Findings []finding `json:"findings"`
	LeftOut  int       `json:"leftOut,omitempty"` // clusters
}

// finding is what is wrong with one object.
type finding struct {
	Level     string   `json:"level"`
	Code      string   `json:"code"`
	Kind      string   `json:"kind"`
	Namespace string   `json:"namespace"`
	Name      string   `json:"name"`
	Message   string   `json:"message"`
	Intent    string   `json:"intent,omitempty"`
	Clusters  []string `json:"clusters,omitempty"`
}

// getFindings asks the server about one cluster, or about all.
func getFindings(cmd *cobra.Command, conn *cli.Connection, args []string) (findings, error) {
	path := "/v2/analysis"
	if len(args) > 0 {
		cluster, err := documents.ClusterPath(args[0])
		if err != nil {
			return findings{}, cli.Usagef("%w", err)
		}
		path = string(cluster) + "/analysis"
	}
	c, err := conn.Open()
	if err != nil {
		return findings{}, err
	}
	body, err := c.Do(cmd.Context(), client.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		return findings{}, err
	}
	var found findings
	if err := json.Unmarshal(body, &found); err != nil {
		return findings{}, fmt.Errorf("read the answer to GET %s: %w", path, err)
	}
	return found, nil
}

// analyzeFiles analyzes the Kubernetes objects in files.
func analyzeFiles(cmd *cobra.Command, files documents.Input) (findings, error) {
	manifests, err := readManifests(cmd, files)
	if err != nil {
		return findings{}, err
	}
	var objects []resource.Config
	hasServices := false
	for _, manifest := range manifests {
		o, err := resource.ParseManifest(manifest.Object)
		if err != nil {
			return findings{}, cli.Usagef("%w", err)
		}
		if o == nil {
			continue // of a kind that no analyzer reads
		}
		hasServices = hasServices || o.Type.ID == resource.Service
		objects = append(objects, *o)
	}
	found := findings{Findings: []finding{}}
	for _, f := range analysis.Analyze(objects, hasServices) {
		found.Findings = append(found.Findings, finding{Level: f.Level, Code: f.Code, Kind: f.Kind, Namespace: f.Namespace, Name: f.Name, Message: f.Message})
	}
	return found, nil
}

// maxClusterNames is how many clusters a row names.
const maxClusterNames = 3

func (f findings) writeRows(w io.Writer) {
	if len(f.Findings) == 0 {
		fmt.Fprintln(w, "Nothing was found.")
	} else {
		cli.WriteRow(w, "LEVEL", "CODE", "KIND", "NAMESPACE", "NAME", "CLUSTERS", "MESSAGE")
	}
	for _, found := range f.Findings {
		clusters := strings.Join(found.Clusters[:min(len(found.Clusters), maxClusterNames)], ", ")
		if more := len(found.Clusters) - maxClusterNames; more > 0 {
			clusters += fmt.Sprintf(" and %d more", more)
		}
		cli.WriteRow(w, found.Level, found.Code, found.Kind, found.Namespace, found.Name, clusters, found.Message)
	}
	if f.LeftOut > 0 {
		fmt.Fprintf(w, "%d clusters were left out, because there are too many objects: name one to analyze it.\n", f.LeftOut)
	}
}

// err returns an error if something found is one.
func (f findings) err() error {
	n := 0
	for _, found := range f.Findings {
		if found.Level == "Error" {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	return &cli.FindingsError{Errors: n}
}
