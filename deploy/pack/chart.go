package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"

	"go.yaml.in/yaml/v3"
)

// The charts refer to the image that `make image` builds. A release replaces that repository with the release's
// repository.
const (
	chartsDir         = "deploy/helm"
	defaultRepository = "repository: localhost/meshwright # the name of the image that `make image` builds"
)

// packCharts returns one archive per chart, in the format of `helm package` but without timestamps.
func packCharts(image reference) (archives []file, err error) {
	charts, err := os.ReadDir(chartsDir)
	if err != nil {
		return nil, err
	}
	for _, chart := range charts {
		files, err := readChart(chart.Name(), image)
		if err != nil {
			return nil, fmt.Errorf("%s/%s: %w", chartsDir, chart.Name(), err)
		}
		archive, err := encodeTarGzip(files)
		if err != nil {
			return nil, err
		}
		archives = append(archives, newFile(chart.Name()+"-"+image.tag+".tgz", archive))
	}
	return archives, nil
}

func readChart(name string, image reference) (files []file, err error) {
	charts := os.DirFS(chartsDir)
	err = fs.WalkDir(charts, name, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(charts, path)
		if err != nil {
			return err
		}
		switch path {
		case name + "/Chart.yaml":
			var metadata map[string]any
			if err := yaml.Unmarshal(content, &metadata); err != nil {
				return err
			}
			if metadata["version"] != image.tag || metadata["appVersion"] != image.tag {
				return fmt.Errorf("the chart version does not match the release: set version and appVersion in Chart.yaml to %s", image.tag)
			}
		case name + "/values.yaml":
			if !bytes.Contains(content, []byte(defaultRepository)) {
				return fmt.Errorf("values.yaml must contain the line %q, so that it can be replaced with the release's image repository",
					defaultRepository)
			}
			content = bytes.ReplaceAll(content, []byte(defaultRepository), []byte("repository: "+image.repository))
		}
		files = append(files, newFile(path, content))
		return nil
	})
	return files, err
}
