package server

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
)

// recordInstallation records the part of a report that describes the cluster's API server. It returns false if
// the report contains only a digest of that part, and this node does not recognize the digest.
func (s *Server) recordInstallation(cluster intent.Path, in *agentpb.ReportRequest, revision intent.Revision) bool {
	if in.InstallationDigest == "" {
		return true
	}
	installation, isKnown := s.config.Tracker.FindInstallation(cluster, in.InstallationDigest)
	if in.Installation != nil {
		installation = newInstallation(in.Installation)
		isKnown = true
		installation.Digest = in.InstallationDigest
	}
	if isKnown {
		installation.Revision = min(installation.Revision, revision) // a higher revision belongs to another timeline
		s.config.Tracker.RecordInstallation(cluster, installation)
	}
	return isKnown
}

// newInstallation returns an agent's report about a bundle as the store keeps it. The Tracker sanitizes it.
func newInstallation(in *agentpb.Installation) intent.InstallerStatus {
	out := intent.InstallerStatus{
		Acknowledgment: intent.Acknowledgment{Version: in.Version, Revision: intent.Revision(in.Revision)},
		Failed:         max(int(in.Failed), len(in.Failures)), Error: in.Error,
	}
	object := func(o *agentpb.ObjectResult) intent.FailedObject {
		return intent.FailedObject{Kind: o.Kind, Namespace: o.Namespace, Name: o.Name, Message: o.Message}
	}
	for _, o := range in.Failures {
		failure := object(o)
		failure.IsPending = o.Pending
		failure.AwaitsService = o.AwaitsService
		out.Failures = append(out.Failures, failure)
	}
	for _, o := range in.Repairs {
		if o.RepairedAt.IsValid() { // JSON can't encode other times
			out.Repairs = append(out.Repairs, intent.Repair{FailedObject: object(o), At: o.RepairedAt.AsTime()})
		}
	}
	return out
}
