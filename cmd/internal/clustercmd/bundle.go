package clustercmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const bundleLong = `Print every object that a cluster should have: as YAML for ` + "`kubectl apply -f -`" + `, as a JSON List, or as a table of names.
A cluster that is behind has others: its status names the revision that it has confirmed, and --revision prints that.

With --project, print only the objects of that project's intents, without Secrets. The project's viewers and editors
may do this. The output is for reading: it is not signed, and kubectl can't apply it.

With --out the objects go to a directory, for example of a Git repository: one file each, and a
kustomization.yaml that lists them. The next run rewrites only the files that differ, and removes the files of
objects that are gone. It leaves other files alone.

A server with a --signing-key-file signs the bundle. --verify-key refuses a bundle that it has not signed. --out writes
the signature into the directory, for ` + "`meshwright bundle verify`" + `. --signature saves it to a file, for openssl.`

func newBundle(conn *cli.Connection) *cobra.Command {
	f := cli.FormatYAML
	var project, kinds, out, verifyKey, signature string
	var revision uint64
	cmd := &cobra.Command{
		Use:   "bundle CLUSTER",
		Short: "Print the Istio and Kubernetes objects of a cluster",
		Long:  bundleLong,
		Example: "  meshwright bundle shop-2 -o table\n" +
			"  meshwright bundle shop-2 | kubectl apply -f -\n" +
			"  meshwright bundle shop-2 --out clusters/shop-2",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := cli.ParseCluster(args[0])
			if err != nil {
				return err
			}
			if out != "" && cmd.Flags().Changed("output") {
				return cli.Usagef("--out writes YAML files: leave out --output")
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			r := client.Request{Method: http.MethodGet, Path: string(path) + "/bundle", Query: url.Values{}}
			if kinds != "" {
				r.Query.Set("kinds", kinds)
			}
			if cmd.Flags().Changed("revision") {
				r.Query.Set("revision", strconv.FormatUint(revision, 10))
			}
			if cmd.Flags().Changed("project") {
				if out != "" || verifyKey != "" || signature != "" {
					return cli.Usagef("--project does not print a whole bundle: leave out --out, --verify-key and --signature")
				}
				r.Query.Set("project", project)
				return printProjectObjects(cmd, c, r, f)
			}
			if f == cli.FormatYAML {
				r.Accept = "application/yaml"
			}
			if out != "" && signature != "" {
				return cli.Usagef("--out writes the signature into the directory: leave out --signature")
			}
			body, signed, err := readSigned(cmd.Context(), c, r, verifyKey, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if out != "" {
				return exportBundle(cmd.OutOrStdout(), cmd.ErrOrStderr(), out, path.ClusterName(), body, signed)
			}
			if signature != "" {
				if signed == nil {
					return errUnsigned
				}
				if err := os.WriteFile(signature, signed, 0o644); err != nil {
					return err
				}
			}
			return printBundle(cmd.OutOrStdout(), f, body)
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cmd.Flags().StringVarP(&project, "project", "p", "", "Print only the objects of this `project`, without Secrets.")
	cmd.Flags().StringVar(&kinds, "kinds", "", "Print only objects of these `kinds`: ServiceEntry,... A minus leaves a kind out: -Namespace.")
	cmd.Flags().Uint64Var(&revision, "revision", 0, "Print the bundle as it was at this `revision` of the store, without the Secrets that the cluster no longer gets.")
	cmd.Flags().StringVar(&out, "out", "", "Write the objects to files in this `directory`, with a kustomization.yaml.")
	cmd.Flags().StringVar(&verifyKey, "verify-key", "", "PEM `file` of the public key. Refuse a bundle that was not signed with it.")
	cmd.Flags().StringVar(&signature, "signature", "", "Write the signature of the bundle, 64 bytes, to this `file`.")
	cmd.AddCommand(newBundleRevisions(conn), newBundleVerify())
	return cli.TakeCluster(conn, cmd)
}

// readSigned reads a bundle and its signature, which is nil if there is none. With a key
// file, it verifies the signature. It prints the server's warnings.
func readSigned(ctx context.Context, c *client.Client, r client.Request, keyFile string, stderr io.Writer) (body, signature []byte, err error) {
	resp, err := c.Send(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	if body, err = io.ReadAll(resp.Body); err != nil {
		return nil, nil, err
	}
	cli.PrintWarnings(stderr, warningsOf(resp))
	signature = bundleSignature(resp)
	if keyFile != "" {
		err = verifyBundle(keyFile, body, signature)
	}
	return body, signature, err
}

// printBundle prints the server's answer, which is YAML for that format and a v1
// List for the others.
func printBundle(w io.Writer, f cli.Format, body []byte) error {
	if f == cli.FormatYAML {
		_, err := w.Write(body)
		return err
	}
	var list metav1.PartialObjectMetadataList
	if err := json.Unmarshal(body, &list); err != nil {
		return fmt.Errorf("read the bundle: %w", err)
	}
	return cli.PrintValue(w, f, json.RawMessage(body), func(w io.Writer) {
		cli.WriteRow(w, "KIND", "NAMESPACE", "NAME")
		for _, o := range list.Items {
			cli.WriteRow(w, o.Kind, o.Namespace, o.Name)
		}
	})
}

// printProjectObjects requests and prints the objects of one project.
func printProjectObjects(cmd *cobra.Command, c *client.Client, r client.Request, f cli.Format) error {
	body, _, err := readSigned(cmd.Context(), c, r, "", cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	var view response.ProjectObjects
	if err := json.Unmarshal(body, &view); err != nil {
		return fmt.Errorf("read the project's objects: %w", err)
	}
	return cli.PrintValue(cmd.OutOrStdout(), f, view, func(w io.Writer) {
		cli.WriteRow(w, "KIND", "NAMESPACE", "NAME")
		for _, manifest := range view.Objects {
			o := unstructured.Unstructured{Object: manifest}
			cli.WriteRow(w, o.GetKind(), o.GetNamespace(), o.GetName())
		}
	})
}
