package node

import (
	"context"
	"time"

	"github.com/meshwright/meshwright/internal/state"
)

// acknowledgmentInterval is the time between two writes of acknowledgments to the
// log. After a crash, a cluster's status may be this much behind.
const acknowledgmentInterval = 5 * time.Second

// maxAcknowledgments bounds the acknowledgments of one log entry.
const maxAcknowledgments = 1000

// recordAcknowledgments writes the acknowledgments of clusters to the log, so that
// their status survives a restart.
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
	for len(pending) > 0 {
		batch := pending[:min(maxAcknowledgments, len(pending))]
		command := state.Command{Kind: state.Acknowledge, At: time.Now(), Acknowledgments: batch}
		if _, err := n.store.Propose(ctx, command); err != nil {
			n.tracker.ReturnAcknowledgments(pending)
			if ctx.Err() == nil {
				n.log.Warn("storing acknowledgments failed, the node will try again", "error", err.Error())
			}
			return
		}
		pending = pending[len(batch):]
	}
}
