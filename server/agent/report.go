package agent

import (
	"cmp"
	"context"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/server/agent/istiod"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

const reportInterval = 3 * time.Second // how often the istiods are checked

// maxWatchDelay is how long client-go, and therefore istiod, may wait before it retries a failed watch.
const maxWatchDelay = time.Minute

// report tells the hub which objects the istiods of the agent's own cluster
// use, together with the cluster's facts, whenever either has changed.
func (a *Agent) report(ctx context.Context, observer *observer) error {
	replicas, err := newReplicas(a.config, a.downstream.tracker, observer.reader)
	if err != nil {
		return err
	}
	own := a.link.Load().configuration
	sender := &reportSender{upstream: a.upstream, observer: observer}
	failure := ""
	var previous *version
	var unavailableAt time.Time // when the installer was last unable to use the API server
	for backoff.Sleep(ctx, reportInterval) {
		current := own.latest()
		rejection := a.link.Load().status.lastRejection()
		if current == nil {
			if rejection != "" { // the next round tries again
				_ = sender.send(ctx, &agentpb.ReportRequest{Cluster: own.cluster.ClusterName(), Refusal: rejection}, time.Time{})
			}
			continue
		}

		if current != previous { // the hub also sends a checkpoint to ask for a report, whose answer has a new watchlist
			previous = current
			sender.repeatSoon()
		}

		// The order matters: the evidence about istiod and its proxies must be newer than the installation that
		// the report describes.
		next := &agentpb.ReportRequest{}
		a.installation.addTo(next)
		target := newTarget(current, next.Installation)
		if next.Installation.GetError() != "" {
			unavailableAt = time.Now()
		}
		target.MayLag = time.Since(unavailableAt) < maxWatchDelay
		compared, seen := replicas.compare(ctx, target)
		if target.IsFromAPIServer() && len(compared.Unused) > 0 && own.latest() != current {
			continue // the installer may have replaced the objects meanwhile
		}
		for _, kind := range checkpoint.MissingKinds(current.checkpoint, current.snap) {
			next.Unused = append(next.Unused, &agentpb.UnusedResource{Kind: kind, Name: "*", Reason: intent.UnknownToAgent})
		}
		proto.Merge(next, compared)
		link := a.clusterStatus(a.link.Load())
		if err := observer.observe(ctx, seen, current.served, link.Connected && link.Since.Equal(sender.linkSince)); err != nil {
			return err
		}

		if next.ReadError != failure && ctx.Err() == nil { // each reason is logged once
			failure = next.ReadError
			if failure != "" {
				a.log.Warn("the agent can't read back an istiod's configuration", "error", failure)
			}
		}
		// The hub must not count an update as acknowledged if a restart would undo it.
		next.AckError = cmp.Or(errorText(current.storeError), next.AckError)
		next.Revision = current.checkpoint.Revision
		next.PauseReason = own.rejection()
		next.Timeline = current.position.Timeline.ID
		next.PausedUpdate = own.pausedUpdate()
		next.Version = current.checkpoint.XdsVersion
		next.Refusal = rejection
		next.EndsAccess = true
		next.ClockSkewSeconds = a.clock.skewSeconds()
		if err := sender.send(ctx, next, link.Since); err != nil && ctx.Err() == nil {
			a.log.Debug("failed to send a report, will retry", "error", reasonOf(err))
		}
	}
	return nil
}

// newTarget describes what the istiods should have. installed may be nil.
func newTarget(current *version, installed *agentpb.Installation) istiod.Target {
	isComplete := installed.GetFailed() == 0 && installed.GetError() == ""
	return istiod.Target{
		Snapshot:  current.served,
		Bundle:    installed.GetVersion(),
		IsApplied: isComplete && installed.GetVersion() == current.checkpoint.BundleVersion,
	}
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return strings.ToValidUTF8(err.Error(), "") // protobuf rejects invalid UTF-8
}
