package clustercmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/manifest"
)

const (
	kustomizationFile = "kustomization.yaml"
	signatureFile     = "bundle.sig"
)

// markStart is the prefix of the first line of each file that this command writes, except the signature file.
const markStart = "# Written by meshwright bundle "

// bundleDirectory returns the [cli.Directory] at path that stores cluster's bundle.
func bundleDirectory(path, cluster string) cli.Directory {
	return cli.Directory{
		Path:    path,
		Mark:    markStart + cluster + ", which overwrites changes.\n",
		Command: "meshwright bundle " + intent.FormatClusters(cluster) + " --out",
	}
}

// exportBundle writes a YAML bundle and its signature, if any, to the directory at path, and prints the
// changes. Even if it is interrupted, each file is complete and every file listed in kustomization.yaml exists.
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
	if written[kustomizationFile] != nil { // this command also wrote the signature file
		if signature, err := os.ReadFile(filepath.Join(path, signatureFile)); err == nil {
			written[signatureFile] = signature
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return d.Replace(written, files, stdout, stderr)
}

// bundleFiles returns the bundle's files in the order in which they must be written, with kustomization.yaml
// last. Apart from their first lines, the other files match the bundle's documents byte for byte, so the
// bundle's signature can be verified from them.
func bundleFiles(mark string, bundle []byte) ([]cli.File, error) {
	names := []string{}
	files := []cli.File{}
	for _, text := range manifest.SplitDocuments(bundle) {
		var object map[string]any
		if err := yaml.Unmarshal(text, &object); err != nil {
			return nil, err
		}
		f := cli.File{Name: manifest.FileName(object), Content: append([]byte(mark), text...)}
		if object["kind"] == "Secret" {
			f.Warning = "contains a private key in plain text; encrypt it before you commit it"
		}
		names = append(names, f.Name)
		files = append(files, f)
	}
	text, err := yaml.Marshal(map[string]any{"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": names})
	if err != nil {
		return nil, err
	}
	return append(files, cli.File{Name: kustomizationFile, Content: append([]byte(mark), text...)}), nil
}
