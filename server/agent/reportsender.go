package agent

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/server"
)

// repeatInterval is how often an unchanged report is repeated.
const repeatInterval = 10 * time.Minute

// reportSender sends only the parts of a report that the hub does not have yet.
type reportSender struct {
	upstream *upstream
	observer *observer

	sent      *agentpb.ReportRequest // the abridged form of the last report that a node accepted
	sentAt    time.Time
	linkSince time.Time // the link's start time when that report was sent
}

// send sends report with the current facts, if anything has changed. It also repeats the report on each new
// link, because a node that failed may not have stored the last report.
func (s *reportSender) send(ctx context.Context, report *agentpb.ReportRequest, linkSince time.Time) error {
	full := proto.CloneOf(report)
	full.Revision = 0 // it may advance while the cluster's configuration stays the same
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(full)
	if err != nil {
		return err
	}

	facts := s.observer.facts
	factsDigest := s.observer.factsDigest
	workloadsDigest := s.observer.workloadsDigest
	abridged := &agentpb.ReportRequest{
		Cluster: report.Cluster, Revision: report.Revision, Timeline: report.Timeline,
		Digest: agentpb.Digest(encoded), FactsDigest: factsDigest, WorkloadsDigest: workloadsDigest,
		InstallationDigest: report.InstallationDigest,
	}
	proto.Merge(full, abridged)
	abridged.Abridged = true

	isAlreadySent := proto.Equal(abridged, s.sent) && linkSince.Equal(s.linkSince)
	if isAlreadySent && time.Since(s.sentAt) < repeatInterval {
		return nil
	}

	request := abridged // after a restart, the hub may still have the full report
	switch {
	case s.sent == nil:
	case s.sent.FactsDigest != factsDigest:
		request = full
		full.Facts = facts
	case s.sent.Digest != abridged.Digest:
		request = full
	}
	answer, err := s.call(ctx, request)
	if answer.GetNeedsFullReport() {
		if answer.NeedsFacts {
			full.Facts = facts
		}
		answer, err = s.call(ctx, full)
	}
	if err != nil {
		return err
	}
	s.sent = abridged
	s.sentAt = time.Now()
	s.linkSince = linkSince
	if len(answer.Workloads) > 0 {
		s.observer.setWorkloads(answer.Workloads)
	}
	return nil
}

// repeatSoon makes the next call of send report even if nothing has changed.
func (s *reportSender) repeatSoon() { s.sentAt = time.Time{} }

func (s *reportSender) call(ctx context.Context, request *agentpb.ReportRequest) (answer *agentpb.ReportResponse, err error) {
	err = s.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		answer, err = agentpb.NewReportsClient(conn).Report(ctx, request, grpc.UseCompressor(server.Compressor))
		return err
	})
	return answer, err
}
