package clustercmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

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
// signature if there is one. It prints the changes. Even after an interruption,
// each file is complete, and those that kustomization.yaml lists exist.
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
