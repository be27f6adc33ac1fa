// Package cosign tests that a real cosign verifies the bundles in a node's OCI registry.
package cosign
