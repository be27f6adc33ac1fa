package effect

import (
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// scopeNotes describes the namespaces that gain or lose a generated Sidecar.
func (c *comparison) scopeNotes() (out []string) {
	add := func(st, other *state.State, unit intent.Path, format string) {
		for _, change := range traffic.ScopedOnlyIn(st, other, unit) {
			services := "undeclared Services"
			if len(change.Hidden) > 0 {
				services += ", and " + change.DescribeHidden(c.after.CanSee)
			}
			out = append(out, fmt.Sprintf(format, st.Namespace(unit), topology.DescribeClusters(st, change.Clusters), services))
		}
	}

	for _, unit := range c.units {
		if c.after.CanSee("", unit) {
			add(c.before.State, c.after.State, unit, "without sidecarScope, the sidecars in %s on %s know all services again, including %s")
			add(c.after.State, c.before.State, unit,
				"sidecarScope makes the sidecars in %s on %s forget %s: calls to them fail if they require mutual TLS")
		}
	}
	return out
}
