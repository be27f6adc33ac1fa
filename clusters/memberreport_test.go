package clusters

import (
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

// TestAgentAtOtherMember checks that even a member's brief report indicates whether the acknowledgments come
// from an agent.
func TestAgentAtOtherMember(t *testing.T) {
	m := newStore(t, map[string][]string{"a": nil})
	for protocol, want := range map[string]bool{AgentProtocol: true, "sotw": false} {
		other := NewTracker(TrackerConfig{Store: m})
		other.Connect(clusterA, response.Peer{Protocol: protocol})
		status := NewTracker(TrackerConfig{Store: m}).Status(clusterA)
		Merge(&status, other.Report(nil)[clusterA])
		diff(t, "an agent with the protocol "+protocol, want, status.ViaAgent)
	}
}
