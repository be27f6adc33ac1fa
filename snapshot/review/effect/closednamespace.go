package effect

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// closureNotes describes the namespaces that a write opens or closes.
func (c *comparison) closureNotes() (out []string) {
	add := func(st, other *state.State, unit intent.Path, effect string) {
		if clusters := traffic.ClosedOnlyIn(st, other, unit); len(clusters) > 0 && c.after.CanSee("", unit) {
			out = append(out, "the undeclared pods in "+st.Namespace(unit)+" on "+topology.DescribeClusters(st, clusters)+" "+effect)
		}
	}
	for _, unit := range c.units {
		add(c.before.State, c.after.State, unit, "are open to every caller")
		add(c.after.State, c.before.State, unit, "refuse all calls, if they have a sidecar")
	}
	return out
}
