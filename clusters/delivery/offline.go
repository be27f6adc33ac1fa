package delivery

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// MarkOffline marks the offline clusters in the status of an intent, and splits groups that are partly offline.
// A cluster that has only an installer never connects, so it counts as online once the installer has reported.
func (o *Observer) MarkOffline(ctx context.Context, st *state.State, status *response.IntentStatus) {
	members := map[string][]string{}
	for _, group := range status.ClusterGroups {
		members[group.Name] = group.Clusters
	}
	isOffline := map[string]bool{}
	o.VisitFleet(ctx, st, func(_ *intent.Object, c *response.ClusterStatus, _ int) {
		isOffline[c.Cluster] = c.Sync.State == response.StateDisconnected || c.Sync.State == response.StateNeverSeen
	})

	rows := status.Clusters
	status.Clusters, status.ClusterGroups = []response.IntentDelivery{}, nil
	for _, d := range rows {
		names := members[d.Cluster]
		if names == nil {
			names = []string{d.Cluster}
		}
		parts := map[bool][]intent.Path{}
		for _, name := range names {
			parts[isOffline[name]] = append(parts[isOffline[name]], intent.ParseClusterName(name))
		}
		for _, offline := range []bool{false, true} {
			slices.Sort(parts[offline])
			for _, name := range st.NameClusters(&status.ClusterGroups, parts[offline]) {
				d.Cluster, d.IsOffline = name, offline
				status.Clusters = append(status.Clusters, d)
			}
		}
	}
}
