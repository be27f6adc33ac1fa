package relay

import (
	"context"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/relaypb"
)

const (
	reportInterval = 3 * time.Second  // between two looks at the istiods
	repeatInterval = 10 * time.Minute // after which a report without news is sent again
)

// report tells the hub which objects the istiods of the relay's own cluster
// use, whenever that has changed.
func (r *Relay) report(ctx context.Context) error {
	reader, err := istiod.New(r.config.Istiods)
	if err != nil {
		return err
	}
	own := r.downstream.configurations[r.identity.current.Load().cluster]
	var sent *relaypb.ReportRequest
	var sentAt, linkSince time.Time
	failure := ""
	for backoff.Sleep(ctx, reportInterval) {
		current := own.latest()
		if current == nil {
			continue
		}
		ackErr := checkAcknowledgments(r.downstream.tracker.Status(own.cluster), current.snap, len(r.config.Istiods.URLs) > 0)
		next, err := reader.Compare(ctx, current.snap)
		if text := errorText(err); text != failure && ctx.Err() == nil { // each reason is logged once
			if failure = text; err != nil {
				r.log.Warn("the relay can't read back an istiod's configuration", "error", text)
			}
		}
		next.Revision, next.HeldBack = current.checkpoint.Revision, own.refusal()
		next.Version, next.AckError, next.ReadError = current.snap.Summary().XDSHash(), errorText(ackErr), errorText(err)
		// A hub that has failed may not have stored the last report, so each new link gets it again.
		since := r.clusterStatus(r.startedLinks()[0]).Since
		if proto.Equal(next, sent) && time.Since(sentAt) < repeatInterval && since.Equal(linkSince) {
			continue
		}
		if err := r.sendReport(ctx, next); err == nil {
			sent, sentAt, linkSince = next, time.Now(), since
		} else if ctx.Err() == nil {
			r.log.Debug("a report could not be sent, the relay tries again", "error", reasonOf(err))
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

func (r *Relay) sendReport(ctx context.Context, report *relaypb.ReportRequest) error {
	return r.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := relaypb.NewReportsClient(conn).Report(ctx, report)
		return err
	})
}
