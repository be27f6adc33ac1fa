// Package istiod holds the Istio settings that Meshwright requires on every cluster.
package istiod

import _ "embed"

// MeshValues is mesh.yaml, which has values for Istio's istiod chart.
//
//go:embed mesh.yaml
var MeshValues string
