package rules

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// maxAcknowledgmentText limits the length of an acknowledgment's type and version.
const maxAcknowledgmentText = 200

// decideAcknowledgments sanitizes the reports of clusters. The outcome reads nothing, so it is never stale.
func decideAcknowledgments(set *state.Set, c Command) (*Decision, error) {
	outcome := &state.Outcome{At: state.NormalizeTime(c.At)}
	for i, a := range c.Acknowledgments {
		if a.Type == "" || len(a.Type) > maxAcknowledgmentText || len(a.Version) > maxAcknowledgmentText {
			return nil, intent.Errorf(intent.Malformed,
				"acknowledgment %d: its type must be of 1 to %d bytes, its version of at most %d", i, maxAcknowledgmentText, maxAcknowledgmentText)
		}
		a.Sanitize()
		a.At = state.NormalizeTime(a.At)
		if a.Cluster.Kind() == intent.KindCluster {
			outcome.Acknowledgments = append(outcome.Acknowledgments, a)
		}
	}
	return &Decision{Outcome: outcome, Next: set}, nil
}
