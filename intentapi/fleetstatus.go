package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/lifecycle"
)

// fleetReport is the status of all clusters.
type fleetReport struct {
	Member         string              `json:"member"`        // that answers the request
	Revision       intent.Revision     `json:"revision"`      // of the store
	BuiltRevision  intent.Revision     `json:"builtRevision"` // for which all configuration has been built
	Objects        map[intent.Kind]int `json:"objects"`
	Clusters       fleetTotals         `json:"clusters"`
	NeedsAttention []listedCluster     `json:"needsAttention"` // the worst first, at most one page
	Silent         []string            `json:"silentMembers,omitempty"`

	Orchestrators []lifecycle.Report `json:"orchestrators,omitempty"` // whether they know of the member that answers

	OldestUnacknowledgedRevision intent.Revision `json:"oldestUnacknowledgedRevision,omitempty"`
}

type fleetTotals struct {
	Total          int `json:"total"`
	Connected      int `json:"connected"`
	Disconnected   int `json:"disconnected"`
	NeverSeen      int `json:"neverSeen"`
	Behind         int `json:"behind"`
	WithProblems   int `json:"withProblems"`
	Unknown        int `json:"unknown"`        // their configuration has not been built yet
	NeedsAttention int `json:"needsAttention"` // they are not InSync
}

// listedCluster is a cluster that needs attention.
type listedCluster struct {
	Cluster string    `json:"cluster"`
	State   syncState `json:"state"`
	Message string    `json:"message,omitempty"`
	Lag     lag       `json:"lag"`
}

// getFleetStatus returns totals, and the clusters that need attention. A node that has
// just started first has to build the configuration of each cluster. The request waits
// for that, but not for long: clusters without configuration count as unknown.
func getFleetStatus(r *request) (*rest.Response, error) {
	r.waitForCache(r.Context, func() bool { return r.isBuilt(r.Set.Revision()) && r.Snapshots.IsComplete() })
	view := r.newFleetView(r.Context, r.Set)
	out := fleetReport{
		Member: r.Member, Revision: r.Set.Revision(), BuiltRevision: r.Snapshots.Revision(),
		Objects: map[intent.Kind]int{}, NeedsAttention: []listedCluster{}, Silent: view.members.Silent,
	}
	if r.Orchestrators != nil {
		out.Orchestrators = r.Orchestrators()
	}
	for _, k := range intent.Kinds {
		out.Objects[k] = r.Set.Len(k)
	}
	byState := map[syncState][]listedCluster{}
	for o := range r.Set.List(intent.KindCluster, "") {
		c, problems := view.report(o.Path)
		out.count(&c, problems)
		if c.State != syncInSync && len(byState[c.State]) < r.MaxPage {
			byState[c.State] = append(byState[c.State], listedCluster{c.Cluster, c.State, c.Message, c.Lag})
		}
	}
	for _, state := range syncStates {
		out.NeedsAttention = append(out.NeedsAttention, byState[state]...)
	}
	out.NeedsAttention = out.NeedsAttention[:min(len(out.NeedsAttention), r.MaxPage)]
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}

// count adds a cluster to the totals.
func (f *fleetReport) count(c *clusterReport, problems int) {
	t := &f.Clusters
	t.Total++
	switch c.Connectivity {
	case clusters.Connected:
		t.Connected++
	case clusters.Disconnected:
		t.Disconnected++
	default:
		t.NeverSeen++
	}
	if c.State != syncInSync {
		t.NeedsAttention++
	}
	if c.State == syncUnknown {
		t.Unknown++
	}
	if problems > 0 {
		t.WithProblems++
	}
	if c.Lag.Types > 0 {
		t.Behind++
		if oldest := f.OldestUnacknowledgedRevision; oldest == 0 || c.Lag.OldestRevision < oldest {
			f.OldestUnacknowledgedRevision = c.Lag.OldestRevision
		}
	}
}
