package plan

import (
	"slices"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
)

// A PathFilter makes the sidecars of a service reject encoded slashes and merge repeated slashes.
// Without it, /items/..%2Fadmin would pass a rule that allows /items/*, and the app might decode it.
type PathFilter struct {
	Ports []string // pod ports; empty means all ports
}

// planPathFilter returns the filter for the ports that have enforced path-based rules, or nil if there are
// none. Waypoints rely on the mesh's path normalization instead.
func planPathFilter(p *service, access Access) *PathFilter {
	if !p.canFilterPaths() {
		return nil
	}
	var operations []Operation
	for _, policy := range access.Policies {
		for _, rule := range policy.Rules {
			for _, scope := range rule.Scopes {
				operations = append(operations, scope.pathOperations()...)
			}
		}
	}
	// A Gateway API route can't reject requests that escape its prefix.
	if e := p.spec.HTTPExposure(); e != nil && p.spec.PathPrefix() != "" && p.state.Get(p.intent.Path.Group()).GroupSpec().GatewayAPI {
		if hasNoTargetPort(e.Port) {
			return &PathFilter{}
		}
		operations = append(operations, Operation{Ports: []string{podPort(e)}})
	}
	if len(operations) == 0 {
		return nil
	}

	var ports []string
	for _, op := range operations {
		if len(op.Ports) == 0 {
			return &PathFilter{}
		}
		ports = append(ports, op.Ports...)
	}
	return &PathFilter{Ports: sorted.Unique(ports)}
}

// canFilterPaths reports whether the service's pods have sidecars that may reject requests.
func (p *service) canFilterPaths() bool {
	hasSidecars := p.spec.HasSidecar() && ServedPlane(p.state, p.intent, p.cluster).HasSidecars()
	return hasSidecars && !p.spec.IsAudited() && !p.inRootNamespace()
}

// pathOperations returns the scope's operations that depend on the request path.
func (s Scope) pathOperations() []Operation {
	isOnPath := func(c v1.Condition) bool { return strings.EqualFold(c.Key, "request.headers[:path]") }
	switch {
	case !slices.ContainsFunc(s.Conditions, isOnPath):
		return slices.DeleteFunc(slices.Clone(s.Operations), func(op Operation) bool {
			return len(op.Paths) == 0 || slices.Contains(op.Paths, "/*")
		})
	case len(s.Operations) == 0:
		return []Operation{{}}
	}
	return s.Operations
}
