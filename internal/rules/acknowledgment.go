package rules

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// maxAcknowledgmentText limits the length of an acknowledgment's type and version.
const maxAcknowledgmentText = 200

// decideAcknowledgments sanitizes the clusters' reports. The outcome does not depend on any stored data, so it
// is never stale.
func decideAcknowledgments(st *state.State, c Command) (*Decision, error) {
	outcome := &state.Outcome{At: state.NormalizeTime(c.At)}
	for i, update := range c.Acknowledgments {
		update, isValid := sanitizeStatus(update)
		if !isValid {
			return nil, intent.Errorf(intent.Malformed,
				"acknowledgment %d: the type must be 1 to %d bytes, and the version at most %d bytes",
				i, maxAcknowledgmentText, maxAcknowledgmentText)
		}
		if update.Cluster.Kind() == intent.KindCluster {
			outcome.Statuses = append(outcome.Statuses, update)
		}
	}
	return &Decision{Outcome: outcome, Next: st}, nil
}

// sanitizeStatus returns a copy of an update in the form that the store keeps.
func sanitizeStatus(s intent.ClusterStatus) (_ intent.ClusterStatus, isValid bool) {
	isValid = !s.IsEmpty()
	for name := range s.Types {
		isValid = isValid && name != "" && len(name) <= maxAcknowledgmentText
	}
	sanitizeVersion := func(version string) string {
		isValid = isValid && len(version) <= maxAcknowledgmentText
		return field.SanitizeName(strings.ToValidUTF8(version, ""))
	}

	s = s.MapAcknowledgments(func(a intent.Acknowledgment) intent.Acknowledgment {
		return intent.Acknowledgment{Version: sanitizeVersion(a.Version), Revision: a.Revision, At: state.NormalizeTime(a.At)}
	})
	if s.Installer != nil {
		s.Installer.Sanitize()
	}
	if s.Agent != nil {
		s.Agent.Sanitize()
	}
	if f := s.Facts; f != nil {
		s.Facts = &intent.FactsStatus{Digest: sanitizeVersion(f.Digest), At: state.NormalizeTime(f.At), Facts: f.Facts}
	}
	return s, isValid
}
