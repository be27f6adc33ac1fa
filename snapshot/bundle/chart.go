package bundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
)

// chartMediaType is the media type of a packaged Helm chart.
const chartMediaType = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"

// chart is a Helm chart that contains a cluster's objects. The same objects always produce the same
// bytes, on any node.
type chart struct {
	metadata chartMetadata
	archive  []byte
}

// chartMetadata is the content of a Chart.yaml.
type chartMetadata struct {
	APIVersion  string `json:"apiVersion"`
	Name        string `json:"name"`
	Version     string `json:"version"`
	AppVersion  string `json:"appVersion"`
	Description string `json:"description"`
	Type        string `json:"type"`
}

// newChart packages objects as a chart named after the cluster. Each object has its own template, because some
// Helm versions limit the size of a file.
func newChart(cluster intent.Path, objects []file) (*chart, error) {
	files := make([]file, 1, len(objects)+1) // files[0] is reserved for Chart.yaml
	sum := sha256.New()
	for _, object := range objects {
		sum.Write(object.content)
		files = append(files, file{cluster.Name() + "/templates/" + object.name, escapeTemplate(object.content)})
	}
	c := &chart{metadata: chartMetadata{
		APIVersion: "v2", Name: cluster.Name(), Type: "application",
		Version: chartVersion(sum.Sum(nil)), AppVersion: hex.EncodeToString(sum.Sum(nil)[:16]),
		Description: "The Istio and Kubernetes objects that Meshwright makes for cluster " + cluster.ClusterName(),
	}}
	text, err := yaml.Marshal(c.metadata)
	if err != nil {
		return nil, err
	}
	files[0] = file{cluster.Name() + "/Chart.yaml", text}
	c.archive, err = packFiles(files)
	return c, err
}

// chartVersion converts the hash of a chart's objects to a semantic version. The store revision is unsuitable
// because it increases with every write, so a write for one cluster would upgrade every other cluster's
// release. The hash can't be build metadata either, because registry tags can't contain a plus sign.
func chartVersion(sum []byte) string {
	return "1.0." + strconv.FormatUint(uint64(binary.BigEndian.Uint32(sum)), 10)
}

// escapeTemplate returns a Helm template that renders as the given text.
func escapeTemplate(text []byte) []byte {
	return bytes.ReplaceAll(text, []byte("{{"), []byte(`{{"{{"}}`))
}

// file is an encoded object, or another file in an archive.
type file struct {
	name    string
	content []byte
}

// packFiles returns a compressed tar archive without timestamps or file owners.
func packFiles(files []file) ([]byte, error) {
	var b bytes.Buffer
	compressed := gzip.NewWriter(&b)
	archive := tar.NewWriter(compressed)
	for _, f := range files {
		if err := archive.WriteHeader(&tar.Header{Name: f.name, Mode: 0o644, Size: int64(len(f.content))}); err != nil {
			return nil, err
		}
		if _, err := archive.Write(f.content); err != nil {
			return nil, err
		}
	}
	if err := archive.Close(); err != nil {
		return nil, err
	}
	if err := compressed.Close(); err != nil {
		return nil, err
	}
	return bytes.Clone(b.Bytes()), nil // without the spare capacity, which the cache would not count
}
