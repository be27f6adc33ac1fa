package clustercmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/manifest"
)

const (
	kustomizationFile = "kustomization.yaml"
	signatureFile     = "bundle.sig"
)

// markStart begins the first line of each file that this command writes, except for the
// signature.
const markStart = "# Written by meshwright bundle "

// bundleDirectory returns a directory with the bundle of a cluster.
func bundleDirectory(path, cluster string) cli.Directory {
	return cli.Directory{Path: path, Mark: markStart + cluster + ", which overwrites changes.\n", Command: "meshwright bundle " + cluster + " --out"}
}

// exportBundle makes the files in a directory those of a bundle in YAML, and adds its
// signature if there is one. It prints what it changes. Whenever it is interrupted, each
// file is a whole one, and those that kustomization.yaml lists exist.
func exportBundle(stdout, stderr io.Writer, path, cluster string, bundle, signature []byte) error {
	d := bundleDirectory(path, cluster)
	files, err := bundleFiles(d.Mark, bundle)
	if err != nil {
		return fmt.Errorf("read the bundle: %w", err)
	}
	if signature != nil {
		files = append(files, cli.File{Name: signatureFile, Content: signature})
	}
	written, err := d.Written()
	if err != nil {
		return err
	}
	if written[kustomizationFile] != nil { // then the signature is this command's, too
		if signature, err := os.ReadFile(filepath.Join(path, signatureFile)); err == nil {
			written[signatureFile] = signature
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return d.Replace(written, files, stdout, stderr)
}

// bundleFiles returns the files of a bundle in the order in which they have to be written:
// kustomization.yaml is the last one. Without their first lines, the others are the
// documents of the bundle, byte for byte, so that its signature is theirs.
func bundleFiles(mark string, bundle []byte) ([]cli.File, error) {
	names, files := []string{}, []cli.File{}
	for _, text := range manifest.SplitDocuments(bundle) {
		var object map[string]any
		if err := yaml.Unmarshal(text, &object); err != nil {
			return nil, err
		}
		f := cli.File{Name: manifest.FileName(object), Content: append([]byte(mark), text...)}
		if object["kind"] == "Secret" {
			f.Warning = "has a private key in plain text: encrypt it before you commit it"
		}
		names, files = append(names, f.Name), append(files, f)
	}
	text, err := yaml.Marshal(map[string]any{"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": names})
	if err != nil {
		return nil, err
	}
	return append(files, cli.File{Name: kustomizationFile, Content: append([]byte(mark), text...)}), nil
}

const bundleVerifyLong = `Verify that a directory has the objects that the server has signed, all of them and no others.

` + "`meshwright bundle --out`" + ` writes the signature into the directory, as bundle.sig. It is for the objects as they were
written: decrypt what you have encrypted since.`

func newBundleVerify() *cobra.Command {
	var verifyKey string
	cmd := &cobra.Command{
		Use:     "verify DIRECTORY",
		Short:   "Verify the signature of a bundle in a directory",
		Long:    bundleVerifyLong,
		Example: "  meshwright bundle verify clusters/shop-2 --verify-key signing.pub",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if verifyKey == "" {
				return cli.Usagef("--verify-key is missing: it names the file with the server's public key")
			}
			n, err := verifyDirectory(args[0], verifyKey)
			if err == nil {
				fmt.Fprintf(cmd.OutOrStdout(), "The %d objects in %s are as they were signed.\n", n, args[0])
			}
			return err
		},
	}
	cmd.Flags().StringVar(&verifyKey, "verify-key", "", "PEM `file` of the public key.")
	return cmd
}

// verifyDirectory returns the number of objects in a directory if they are those that were
// signed, and kustomization.yaml does nothing but list them.
func verifyDirectory(path, keyFile string) (int, error) {
	list, err := os.ReadFile(filepath.Join(path, kustomizationFile))
	if err != nil {
		return 0, err
	}
	var kustomization struct{ Resources []string }
	mark, _, _ := strings.Cut(string(list), "\n")
	if err := yaml.Unmarshal(list, &kustomization); err != nil || !strings.HasPrefix(mark, markStart) {
		return 0, fmt.Errorf("%s is not from `meshwright bundle --out`", filepath.Join(path, kustomizationFile))
	}
	mark += "\n"
	documents := [][]byte{}
	for _, name := range kustomization.Resources {
		text, err := os.ReadFile(filepath.Join(path, filepath.Base(name)))
		if err != nil {
			return 0, err
		}
		documents = append(documents, bytes.TrimPrefix(text, []byte(mark)))
	}
	signature, err := os.ReadFile(filepath.Join(path, signatureFile))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, fmt.Errorf("%s has no signature: write it with a server that has a --signing-key-file", path)
	} else if err != nil {
		return 0, err
	}
	bundle := manifest.JoinDocuments(documents)
	if err := verifyBundle(keyFile, bundle, signature); err != nil {
		return 0, fmt.Errorf("a file in %s was changed, added or removed, or %w", path, err)
	}
	files, err := bundleFiles(mark, bundle)
	if err != nil {
		return 0, fmt.Errorf("read the bundle: %w", err)
	}
	if !bytes.Equal(files[len(files)-1].Content, list) {
		return 0, fmt.Errorf("%s was changed", filepath.Join(path, kustomizationFile))
	}
	return len(documents), nil
}
