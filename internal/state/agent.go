package state

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Agent returns a cluster's agent record, or the zero value if the cluster has none.
func (s *State) Agent(cluster intent.Path) intent.AgentSpec {
	if o := s.Get(intent.AgentPath(cluster)); o != nil {
		return *o.AgentSpec()
	}
	return intent.AgentSpec{}
}

// HasAgent reports whether the store has any record of an agent for the cluster. A revocation alone does not
// count, because every quarantine creates one.
func (s *State) HasAgent(cluster intent.Path) bool {
	agent := s.Agent(cluster)
	hasOnlyRevocation := !agent.CertificatesValidFrom.IsZero() && len(agent.JoinTokens) == 0 && agent.Accepted.At.IsZero()
	hasReported := s.AgentStatus(cluster).Report != nil
	return hasReported || (s.Get(intent.AgentPath(cluster)) != nil && !hasOnlyRevocation)
}

// HasPausedUpdates reports whether the cluster's agent last reported that it has paused updates.
func (s *State) HasPausedUpdates(cluster intent.Path) bool {
	report := s.AgentStatus(cluster).Report
	return report != nil && report.PauseReason != ""
}

// HasJoinedAgent reports whether an agent has joined or ever reported for the cluster. Unlike [State.HasAgent],
// it ignores unused join tokens.
func (s *State) HasJoinedAgent(cluster intent.Path) bool {
	return s.AgentStatus(cluster).Report != nil ||
		slices.ContainsFunc(s.Agent(cluster).JoinTokens, func(t intent.JoinToken) bool { return t.UsedBy != "" })
}

// HasServed reports whether an istiod, an agent or an installer of the cluster has ever contacted the hub. The download
// of a bundle leaves no record.
func (s *State) HasServed(cluster intent.Path) bool {
	return s.HasAcknowledgments(cluster) || s.HasJoinedAgent(cluster) || s.Registration(cluster) != nil
}

// AgentCertificatesValidFrom returns the earliest issue time of a valid agent certificate for the cluster. It
// is never earlier than the cluster's creation, so that a deleted cluster's agents are not valid for a new
// cluster with the same name.
func (s *State) AgentCertificatesValidFrom(cluster intent.Path) time.Time {
	from := s.RevokedBefore(cluster)
	if o := s.Get(cluster); o != nil && o.Metadata.CreatedAt.After(from) {
		from = o.Metadata.CreatedAt.Truncate(time.Second) // certificate times have a resolution of one second
	}
	return from
}

// HasSameAgents reports whether s and other have the same agent records, agent CA, mesh CA and timeline. It
// runs in constant time.
func (s *State) HasSameAgents(other *State) bool {
	isSame := func(kind intent.Kind) bool { return s.tree(kind) == other.tree(kind) }
	hasSameObjects := isSame(intent.KindAgent) && isSame(intent.KindAgentCA) && isSame(intent.KindMeshCA)
	return hasSameObjects && s.timeline.ID == other.timeline.ID
}

// WithRevokedAgents returns a copy of the cluster's agent record in which all agents that have joined so far
// are revoked. Those agents can't reuse their tokens or approvals to obtain another certificate. Unused tokens
// stay valid.
func (s *State) WithRevokedAgents(cluster intent.Path, now time.Time) intent.AgentSpec {
	agent := s.Agent(cluster)
	agent.CertificatesValidFrom = s.NextRevocation(cluster, now)
	agent.JoinTokens = slices.Clone(agent.JoinTokens)
	for i := range agent.JoinTokens {
		agent.JoinTokens[i].UsedBy = ""
	}
	return agent
}
