package clustercmd

import (
	"bytes"
	"encoding/json"
	"errors"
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
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/manifest"
)

const bundleLong = `Print a cluster's bundle, which contains the objects to apply to the cluster's API server.

The field delivery in the cluster record determines which objects these are. With "delivery: xds", the bundle contains
only the kinds that xDS can't deliver. Otherwise it contains all of the cluster's objects. Prune what you apply,
because an applied copy of a policy stays in effect after the hub has deleted the policy.

The output is YAML for ` + "`kubectl apply -f -`" + `, a JSON List, or a table of names.

With --project, only the objects generated from that project's intents are printed, without Secrets. The project's
viewers and editors are allowed to do this. This output is only for reading: it is unsigned, and kubectl can't apply it.
It includes the objects that are delivered only over xDS. To read the objects of all projects, use --project '*'.

With --revision, the objects of all projects are printed as they were at that revision, such as the acknowledged
revision of a cluster that is behind. This output is not for installing either. You must be a viewer of all projects.

With --out, the objects are written to a directory, for example in a Git repository. The directory contains one file
per object and a kustomization.yaml that lists them. Later runs rewrite only the files that changed, and delete the
files of removed objects. Unrelated files are left alone.

If the hub runs with --signing-key-file, it signs the bundle. Use --verify-key to reject a bundle without a valid
signature. Without --kinds, it also rejects a part of the bundle, and another cluster's bundle.
--out saves the signature in the directory, where ` + "`meshwright bundle verify`" + ` can check it.
--signature saves the signature to a file that you can check with openssl.`

func newBundle(conn *cli.Connection) *cobra.Command {
	f := cli.FormatYAML
	var project, kinds, out, verifyKey, signature string
	var revision uint64
	cmd := &cobra.Command{
		Use:   "bundle CLUSTER",
		Short: "Print or install a cluster's Istio and Kubernetes objects",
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
				return cli.Usagef("--output cannot be used with --out, which always writes YAML files")
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			r := client.Request{Method: http.MethodGet, Path: path.URL() + "/bundle", Query: url.Values{}}
			if kinds != "" {
				r.Query.Set("kinds", kinds)
			}
			if cmd.Flags().Changed("revision") {
				r.Query.Set("revision", strconv.FormatUint(revision, 10))
				r.Query.Set("project", v1.AllProjects)
				if cmd.Flags().Changed("project") && project != v1.AllProjects {
					return cli.Usagef("--revision prints the objects of all projects, and cannot be used with --project")
				}
			} else if cmd.Flags().Changed("project") {
				r.Query.Set("project", project)
			}
			if r.Query.Has("project") {
				if out != "" || verifyKey != "" || signature != "" {
					return cli.Usagef("--out, --verify-key and --signature cannot be used with --project or --revision, whose output is not for installing")
				}
				return printProjectObjects(cmd, c, r, f)
			}
			if f == cli.FormatYAML {
				r.Accept = "application/yaml"
			}
			if out != "" && signature != "" {
				return cli.Usagef("--signature cannot be used with --out, which saves the signature in the directory")
			}
			body, header, err := readBundle(cmd, c, r)
			if err != nil {
				return err
			}
			signed := client.Signature(header)
			if verifyKey != "" && kinds == "" {
				err = verifyDelivery(verifyKey, path, header, body)
			} else if verifyKey != "" {
				err = verifyBundle(verifyKey, body, signed)
			}
			if err != nil {
				return err
			}
			// No signature covers the format.
			if f == cli.FormatYAML && !bytes.Equal(manifest.JoinDocuments(manifest.SplitDocuments(body)), body) {
				return errors.New("the response is not a stream of YAML documents; check whether a proxy changes the Accept header")
			}
			if out != "" {
				return exportBundle(cmd.OutOrStdout(), cmd.ErrOrStderr(), out, path.ClusterName(), body, signed)
			}
			if signature != "" {
				if signed == nil {
					return client.ErrUnsigned
				}
				if err := os.WriteFile(signature, signed, 0o644); err != nil {
					return err
				}
			}
			if err := printBundle(cmd.OutOrStdout(), f, body); err != nil {
				return err
			}
			spec, err := c.ClusterSpec(cmd.Context(), path) // the caller may lack the role
			if err == nil && spec.Delivery == v1.DeliverXDS {
				fmt.Fprintf(cmd.ErrOrStderr(), "The other objects are delivered over xDS. To read them, run: meshwright bundle %s --project '*'\n",
					path.ShortClusterName())
			}
			return nil
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cmd.Flags().StringVarP(&project, "project", "p", "", "Print only this `project`'s objects, without Secrets. Use * for all projects.")
	cmd.Flags().StringVar(&kinds, "kinds", "",
		"Print only objects of these `kinds`, such as ServiceEntry. Prefix a kind with a minus sign to exclude it, as in -Namespace.")
	cmd.Flags().Uint64Var(&revision, "revision", 0,
		"Print the objects as they were at this store `revision`, without Secrets. The output is not for installing.")
	cmd.Flags().StringVar(&out, "out", "", "Write the objects to files in this `directory`, with a kustomization.yaml.")
	cmd.Flags().StringVar(&verifyKey, "verify-key", "",
		"PEM `file` with the hub's public signing keys. A bundle without a valid signature is rejected.")
	cmd.Flags().StringVar(&signature, "signature", "", "Write the bundle's 64-byte signature to this `file`.")
	cmd.AddCommand(newInstall(conn), newBundleRevisions(conn), newBundleVerify())
	return cli.TakeCluster(conn, cmd)
}

// readBundle sends r, and prints the hub's warnings.
func readBundle(cmd *cobra.Command, c *client.Client, r client.Request) ([]byte, http.Header, error) {
	resp, err := c.Send(cmd.Context(), r)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	cli.Warn(cmd.ErrOrStderr(), client.Warnings(resp.Header)...)
	body, err := io.ReadAll(resp.Body)
	return body, resp.Header, err
}

// printBundle prints the response body, which is YAML if f is FormatYAML, and a JSON v1 List otherwise.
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
	body, _, err := readBundle(cmd, c, r)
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
