package istiod

import (
	"context"
	"errors"
	"fmt"
)

// An Observation is what the istiods show about their settings, their proxies, and the policies of other owners.
type Observation struct {
	// Version changes when the istiods' objects from Meshwright change. Proxies was read after istiod had time to push them.
	Version         string
	Proxies         map[string]ProxyStatus // by POD.NAMESPACE
	Meshes          []MeshConfig
	ForeignPolicies []Policy // may contain duplicates
	// Err says why some istiods are missing from the observation.
	Err error
}

// ProxyStatus describes a proxy that is connected to an istiod.
type ProxyStatus struct {
	IsSynced  bool   // it has acknowledged everything that istiod has sent
	Rejection string // its error, if it has rejected the last update of a type
}

// merge combines the statuses of two connections of one proxy. istiod takes a while to notice that the older one is dead.
func (s ProxyStatus) merge(other ProxyStatus) ProxyStatus {
	rejection := max(s.Rejection, other.Rejection)
	return ProxyStatus{IsSynced: (s.IsSynced || other.IsSynced) && rejection == "", Rejection: rejection}
}

// observe adds the mesh configurations to the findings of the istiods that have answered.
func (r *Reader) observe(ctx context.Context, asked []*istiod, proxies map[string]ProxyStatus, err error) Observation {
	out := Observation{Version: r.version, Proxies: proxies, Err: err}
	if len(r.config.URLs) == 0 {
		out.Err = errors.New("it was started without --istiod")
	}
	for _, i := range asked {
		out.ForeignPolicies = append(out.ForeignPolicies, i.policies...)
		if c, err := i.readMeshConfig(ctx); err != nil {
			out.Err = errors.Join(out.Err, fmt.Errorf("istiod at %s: %w", i.address, err))
		} else {
			out.Meshes = append(out.Meshes, c)
		}
	}
	return out
}
