package clusters

import (
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

// TestRelayAtOtherMember checks that even the brief report of a member says who acknowledges.
func TestRelayAtOtherMember(t *testing.T) {
	m := newStore(t, map[string][]string{"a": nil})
	for protocol, want := range map[string]bool{RelayProtocol: true, "sotw": false} {
		other := NewTracker(TrackerConfig{Store: m})
		other.Connect(clusterA, response.Peer{Protocol: protocol})
		status := NewTracker(TrackerConfig{Store: m}).Status(clusterA)
		Merge(&status, other.Report(nil)[clusterA])
		diff(t, "a relay with the protocol "+protocol, want, status.ViaRelay)
	}
}
