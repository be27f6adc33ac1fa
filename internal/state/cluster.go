package state

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// ClusterByConfigSourceHost returns the cluster whose istiod connects to Meshwright at the given host name or address,
// or "". authority may be in any form that [field.NormalizeAuthority] accepts.
func (s *State) ClusterByConfigSourceHost(authority string) intent.Path {
	for p := range s.Lookup(ByConfigSourceHost, field.NormalizeAuthority(authority)) {
		return p
	}
	return ""
}
