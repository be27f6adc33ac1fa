package agent

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/server"
)

// repeatInterval is the time after which a report without news is repeated.
const repeatInterval = 10 * time.Minute

// reportSender sends the parts of a report that the hub lacks.
type reportSender struct {
	upstream *upstream
	observer *observer

	sent      *agentpb.ReportRequest // the abridged form of the last report that a hub has taken
	sentAt    time.Time
	linkSince time.Time // of the link at that time
}

// send sends a report with the current facts, if there is news. It also repeats the report on each
// new link, because a hub that has failed may not have stored the last one.
func (s *reportSender) send(ctx context.Context, report *agentpb.ReportRequest, linkSince time.Time) error {
	full := proto.CloneOf(report)
	full.Revision = 0 // it may advance while the cluster's configuration stays the same
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(full)
	if err != nil {
		return err
	}
	facts, factsDigest, workloadsDigest := s.observer.facts, s.observer.factsDigest, s.observer.workloadsDigest
	abridged := &agentpb.ReportRequest{
		Cluster: report.Cluster, Revision: report.Revision, Timeline: report.Timeline,
		Digest: agentpb.Digest(encoded), FactsDigest: factsDigest, WorkloadsDigest: workloadsDigest,
		InstallationDigest: report.InstallationDigest,
	}
	proto.Merge(full, abridged)
	abridged.Abridged = true
	if proto.Equal(abridged, s.sent) && time.Since(s.sentAt) < repeatInterval && linkSince.Equal(s.linkSince) {
		return nil
	}
	request := abridged // after a start, the hub may still have everything
	switch {
	case s.sent == nil:
	case s.sent.FactsDigest != factsDigest:
		request, full.Facts = full, facts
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
	s.sent, s.sentAt, s.linkSince = abridged, time.Now(), linkSince
	if len(answer.Workloads) > 0 {
		s.observer.setWorkloads(answer.Workloads)
	}
	return nil
}

func (s *reportSender) call(ctx context.Context, request *agentpb.ReportRequest) (answer *agentpb.ReportResponse, err error) {
	err = s.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		answer, err = agentpb.NewReportsClient(conn).Report(ctx, request, grpc.UseCompressor(server.Compressor))
		return err
	})
	return answer, err
}
