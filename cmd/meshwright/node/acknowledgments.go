package node

import (
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
)

// acknowledgmentInterval is the interval at which acknowledgments are written to the Raft log. After a crash, a
// cluster's status may be stale by this much.
const acknowledgmentInterval = 5 * time.Second

// maxBatchClusters limits the number of clusters whose acknowledgments are written together. Larger batches compress
// better, but delay other writes for longer. The store splits a batch that is too large for one log entry.
const maxBatchClusters = 200

// recordAcknowledgments periodically writes the clusters' acknowledgments to the Raft log, so that their status
// survives a restart.
func (n *Node) recordAcknowledgments(ctx context.Context) error {
	tick := time.NewTicker(acknowledgmentInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.Background(), requestGrace)
			defer cancel()
			n.writeAcknowledgments(last)
			return nil
		case <-tick.C:
			n.writeAcknowledgments(ctx)
		}
	}
}

func (n *Node) writeAcknowledgments(ctx context.Context) {
	if n.store.Ready() != nil {
		return
	}
	pending := n.tracker.TakeAcknowledgments()
	// An agent may have received its configuration from a node that is ahead of this node.
	st := n.store.State()
	isBehind := slices.ContainsFunc(pending, func(a intent.ClusterStatus) bool { return a.LatestRevision() > st.Revision() })
	if isBehind && n.store.Barrier(ctx) != nil {
		n.tracker.ReturnAcknowledgments(pending)
		return
	}

	pending = n.delivery.Verify(n.store.State(), pending...)
	for len(pending) > 0 {
		batch := pending[:min(len(pending), maxBatchClusters)]
		command := rules.Command{Kind: rules.Acknowledge, At: time.Now(), Acknowledgments: batch}
		if _, err := rules.Commit(ctx, n.store, command); err != nil {
			n.tracker.ReturnAcknowledgments(pending)
			if ctx.Err() == nil {
				n.log.Warn("failed to store acknowledgments; will retry", "error", err.Error())
			}
			return
		}
		pending = pending[len(batch):]
	}
}
