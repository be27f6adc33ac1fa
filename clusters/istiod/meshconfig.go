package istiod

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// MeshConfig has the release of an istiod, and some fields of the mesh configuration that it uses.
type MeshConfig struct {
	Release string `json:"-"`

	ConfigSources      []struct{ Address string }
	TrustDomain        string
	TrustDomainAliases []string
	CACertificates     []struct {
		PEM          string
		TrustDomains []string
	}
	RootNamespace     string
	DNSRefreshRate    string
	DefaultConfig     struct{ ProxyMetadata map[string]string }
	PathNormalization struct{ Normalization string }
}

// maxMeshConfigBytes is twice the limit of the ConfigMap that holds a mesh configuration.
const maxMeshConfigBytes = 2 << 20

// ReadMeshConfigs returns the configurations of the istiods that answer. The error is about the others.
func (r *Reader) ReadMeshConfigs(ctx context.Context) (configs []MeshConfig, err error) {
	all, err := r.allPages(ctx)
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, p := range all {
		var c MeshConfig
		if c.Release, err = p.readRelease(ctx); err == nil {
			err = p.read(ctx, "/debug/mesh", func(body io.Reader) error {
				return json.NewDecoder(io.LimitReader(body, maxMeshConfigBytes)).Decode(&c)
			})
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("istiod at %s: %w", p.address, err))
			continue
		}
		configs = append(configs, c)
	}
	return configs, errors.Join(errs...)
}
