package effect

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/topology"
)

// isLimited reports whether client, which may be nil, has admittedBy.
func isLimited(client *intent.Object) bool {
	return client != nil && client.ClientSpec().AdmittedBy != nil
}

// admittingNotes names the clusters that admit each limited client of the service at p, if they change.
func (c *comparison) admittingNotes(p intent.Path) (out []string) {
	old, next := c.before.State, c.after.State
	if p.Kind() != intent.KindService {
		return nil
	}
	for client := range next.ListStored(intent.KindClient, p) {
		if !isLimited(client) {
			continue
		}
		servers := topology.AdmittingServers(next, client)
		if before := old.Get(client.Path); isLimited(before) && slices.Equal(topology.AdmittingServers(old, before), servers) {
			continue
		}
		where := "on no cluster"
		if len(servers) > 0 {
			where = "only on " + topology.DescribeClusters(next, servers)
		}
		out = append(out, fmt.Sprintf("%s admits client %s %s", next.Host(next.Get(p)), client.Path.Name(), where))
	}
	return out
}
