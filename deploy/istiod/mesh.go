// Package istiod holds the settings that Meshwright needs in the Istio of every cluster.
package istiod

import _ "embed"

// MeshValues is mesh.yaml, which has values for Istio's istiod chart.
//
//go:embed mesh.yaml
var MeshValues string
