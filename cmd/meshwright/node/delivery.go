package node

import (
	"context"
	"errors"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/raftstore"
)

func (n *Node) initTracker() {
	n.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: n.store, Member: n.store.Address()})
	raftstore.HandleQuery(n.store, clustersTopic, n.tracker.Report) // see Reports
}

func (n *Node) initDelivery() error {
	n.delivery = &delivery.Observer{
		Snapshots: n.snapshots, Tracker: n.tracker, OtherMembers: n, Generators: n, CutOff: n.store.CutOff,
		Now: time.Now, BuildTimeout: 10 * time.Second,
	}
	n.expiry.Watch(expiry.InStore(n.store.State))
	n.expiry.Watch(func() []expiry.Deadline {
		return append(deadlineOfFile("orchestrator", n.config.OrchestratorCert),
			deadlineOfFile("orchestrator-ca", n.config.OrchestratorCA)...)
	})
	return errors.Join(n.registry.Register(&n.expiry), n.registry.Register(delivery.NewCollector(n.delivery, n.store)))
}

// Reports queries the other members for their reports on the clusters in only, or on all clusters if only is
// nil. It also returns the members that did not respond.
func (n *Node) Reports(ctx context.Context, only []intent.Path) (reports []clusters.MemberReport, silent []string) {
	return raftstore.QueryMembers[clusters.MemberReport](ctx, n.store, clustersTopic, only)
}
