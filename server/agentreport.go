package server

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/timeline"
)

// maxHashLength limits the length of the version and the digests in a report. The store would reject a very
// long value, and with it all other clusters' acknowledgments in the same command.
const maxHashLength = 64

// Report implements agentpb.ReportsServer, which the Server's owner registers. It records which of a cluster's
// objects its istiods use. The caller needs a credential with the cluster role for the cluster, the same as for
// receiving the cluster's configuration.
func (s *Server) Report(ctx context.Context, in *agentpb.ReportRequest) (*agentpb.ReportResponse, error) {
	cluster, err := s.authenticateAgent(ctx) // again, because the agent may have been revoked while it sent the report
	if err != nil {
		return nil, err
	}
	if in.Cluster == "" {
		return nil, status.Error(codes.InvalidArgument, "the report does not specify a cluster")
	}
	if in.Cluster != cluster.ClusterName() {
		return nil, status.Errorf(codes.PermissionDenied, "the report is about cluster %.100q, but the credential is for %s",
			intent.FormatClusters(in.Cluster), cluster.ShortClusterName())
	}
	if in.Accepted > in.Resources {
		return nil, status.Errorf(codes.InvalidArgument, "the report claims that the istiods use %d of only %d resources",
			in.Accepted, in.Resources)
	}
	length := max(len(in.Version), len(in.Digest), len(in.FactsDigest), len(in.InstallationDigest), len(in.Installation.GetVersion()))
	if length > maxHashLength {
		return nil, status.Errorf(codes.InvalidArgument, "the version or a digest is %d bytes long, but must be at most %d bytes",
			length, maxHashLength)
	}
	return s.recordReport(cluster, in, dialedAuthority(ctx))
}

// recordReport records a report and its facts. If the request contains only a digest that this node does not
// recognize, it asks the agent for the full content instead.
func (s *Server) recordReport(cluster intent.Path, in *agentpb.ReportRequest, hubAddress string) (out *agentpb.ReportResponse, err error) {
	tracker := s.config.Tracker
	hash := in.Version
	report := newAgentReport(in)
	report.Digest = in.Digest
	factsDigest := in.FactsDigest
	facts := tracker.FindFacts(cluster, factsDigest)
	askAgain := &agentpb.ReportResponse{NeedsFullReport: true, NeedsFacts: facts == nil}
	if in.Abridged {
		known, ok := tracker.FindReport(cluster, in.Digest)
		if !ok {
			return askAgain, nil
		}
		hash = known.Version
		report = new(*known.Report)
	}
	report.HubAddress = hubAddress
	if report.EndsAccess && s.config.Store.State().Format() < state.Format5 {
		report.EndsAccess = false
		report.Digest = agentpb.Digest([]byte(report.Digest)) // so that the hub asks again after the store's upgrade
	}
	switch {
	case facts != nil || in.FactsDigest == "":
	case len(in.Facts) == 0:
		return askAgain, nil
	default:
		if facts, err = intent.DecodeClusterFacts(in.Facts); err != nil { // the report still counts
			facts = &intent.ClusterFacts{
				Errors: []string{"the hub rejected the agent's facts: " + field.SanitizeText(field.Clip(err.Error()))},
			}
		}
		if format := s.config.Store.State().Format(); dropNewerFacts(facts, format) {
			// With the agent's own digest, the hub would not ask for the whole facts after the store's upgrade.
			factsDigest = agentpb.Digest(fmt.Append(nil, factsDigest, format))
		}
	}
	revision := intent.Revision(in.Revision)
	if in.Timeline != "" && !s.config.Store.State().Timeline().Includes(timeline.Point{Timeline: in.Timeline, Revision: revision}) {
		revision = 0 // the revision belongs to a different timeline
	}
	// The tracker may be flushed between these steps. Record the facts first, so that the store never shows a
	// configuration as acknowledged together with facts from before that configuration.
	tracker.RecordFacts(cluster, factsDigest, facts)
	if !s.recordInstallation(cluster, in, revision) {
		return askAgain, nil
	}
	tracker.RecordReport(cluster, hash, revision, report)
	out = &agentpb.ReportResponse{}
	if in.WorkloadsDigest != "" {
		if out.Workloads, err = s.workloads.update(s.config.Store.State(), cluster, in.WorkloadsDigest); err != nil {
			return nil, status.Errorf(codes.Internal, "encode the workloads: %v", err)
		}
	}
	return out, nil
}

// dropNewerFacts clears the facts that a store format lacks, and reports whether there were any.
func dropNewerFacts(facts *intent.ClusterFacts, format intent.Format) bool {
	k := facts.Kubernetes
	if k == nil {
		return false
	}

	count := len(k.Routing)
	if format < state.Format6 {
		k.Routing = slices.DeleteFunc(k.Routing, func(o intent.RoutingFacts) bool { return o.Kind == "ServiceEntry" || len(o.Ports) > 0 })
	}
	hasDropped := len(k.Routing) < count

	for _, w := range k.Workloads {
		if format < state.Format5 && w.Service != nil && w.Service.HidesCallers {
			w.Service.HidesCallers = false
			hasDropped = true
		}
	}
	return hasDropped
}

// newAgentReport returns the report as the store keeps it. The Tracker sanitizes it.
func newAgentReport(in *agentpb.ReportRequest) *intent.AgentReport {
	out := &intent.AgentReport{
		Version:          in.AgentVersion,
		Objects:          int(in.Resources),
		Used:             int(in.Accepted),
		PauseReason:      in.PauseReason,
		PausedUpdate:     NewPausedUpdate(in.PausedUpdate),
		AckError:         in.AckError,
		ReadError:        in.ReadError,
		Refusal:          in.Refusal,
		ClockSkewSeconds: in.ClockSkewSeconds,
		OnlyRelays:       in.OnlyRelays,
		EndsAccess:       in.EndsAccess,
	}
	for _, i := range in.Istiods {
		out.Istiods = append(out.Istiods, intent.Istiod{
			Name:          i.Name,
			Version:       i.Version,
			Proxies:       int(i.Proxies),
			SyncedProxies: int(i.SyncedProxies),
		})
	}
	hasSidecars := slices.ContainsFunc(in.Istiods, func(i *agentpb.Istiod) bool { return i.Sidecars > 0 })
	switch hasZtunnel := slices.ContainsFunc(in.Istiods, func(i *agentpb.Istiod) bool { return i.Ztunnels > 0 }); {
	case hasSidecars && hasZtunnel:
		out.DataPlane = v1.Mixed
	case hasSidecars:
		out.DataPlane = v1.Sidecar
	case hasZtunnel:
		out.DataPlane = v1.Ambient
	}
	out.Extraneous = max(int(in.Extraneous), len(in.ExtraneousResources))
	for _, s := range in.ExtraneousResources {
		out.ExtraneousObjects = append(out.ExtraneousObjects, intent.FailedObject{
			Kind:      s.Kind,
			Namespace: s.Namespace,
			Name:      s.Name,
			Message:   s.Reason,
		})
	}
	for _, u := range in.Unused {
		state := intent.Dropped
		if u.State == agentpb.UnusedResource_SHADOWED {
			state = intent.Shadowed
		}
		out.Unused = append(out.Unused, intent.UnusedObject{
			FailedObject: intent.FailedObject{Kind: u.Kind, Namespace: u.Namespace, Name: u.Name, Message: u.Reason}, State: state,
		})
	}
	return out
}
