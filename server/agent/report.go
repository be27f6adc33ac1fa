package agent

import (
	"context"
	"strings"
	"time"

	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/backoff"
)

const reportInterval = 3 * time.Second // between two looks at the istiods

// report tells the hub which objects the istiods of the agent's own cluster
// use, whenever that has changed.
func (a *Agent) report(ctx context.Context) error {
	reader, err := istiod.New(a.config.Istiods)
	if err != nil {
		return err
	}
	own := a.link.Load().configuration
	sender := &reportSender{upstream: a.upstream, observer: a.observer}
	failure := ""
	for backoff.Sleep(ctx, reportInterval) {
		current := own.latest()
		rejection := a.link.Load().status.lastRejection()
		if current == nil {
			if rejection != "" { // the next round tries again
				_ = sender.send(ctx, &agentpb.ReportRequest{Cluster: own.cluster.ClusterName(), Refusal: rejection}, time.Time{})
			}
			continue
		}
		next, ackErr, err := a.compareReplicas(ctx, reader, current.snap)
		if text := errorText(err); text != failure && ctx.Err() == nil { // each reason is logged once
			if failure = text; err != nil {
				a.log.Warn("the agent can't read back an istiod's configuration", "error", text)
			}
		}
		next.Revision, next.HeldBack = current.checkpoint.Revision, own.rejection()
		next.Timeline, next.Hold = current.position.Timeline.ID, own.hold()
		next.Version, next.AckError, next.ReadError = current.snap.Summary().XDSHash(), errorText(ackErr), errorText(err)
		next.Refusal, next.ClockSkewSeconds = rejection, a.clock.skewSeconds()
		a.installation.addTo(next)
		if err := sender.send(ctx, next, a.clusterStatus(a.link.Load()).Since); err != nil && ctx.Err() == nil {
			a.log.Debug("a report could not be sent, the agent tries again", "error", reasonOf(err))
		}
	}
	return nil
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return strings.ToValidUTF8(err.Error(), "") // protobuf refuses other strings
}
