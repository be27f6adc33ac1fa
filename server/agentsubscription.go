package server

import (
	"cmp"
	"iter"
	"slices"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// agentType is a type to which an agent has subscribed.
type agentType struct {
	typeURL        string
	id             resource.TypeID
	initialVersion string                // the short version that the agent had when it connected
	isListDue      bool                  // the agent was asked for initial, and has not answered
	initial        map[string]string     // the fingerprints of its resources, if the version was not enough
	acked          *snapshot.ResourceSet // the agent's resources; nil while only initial describes them
}

// subscribe records the types that the agent wants and may have, from their short versions by type URL.
func (s *agentStream) subscribe(versions map[string]string) {
	s.subscribed = true
	mayHaveSecrets := s.client.identity != nil && s.client.identity.IsAgentOf(s.cluster)
	var types resource.TypeMask
	for url, version := range versions {
		t, known := resource.AnyTypeByURL(url)
		if known && !types.Has(t.ID) && (t.ID != resource.Secret || mayHaveSecrets) {
			types |= resource.MaskOf(t.ID)
			s.types = append(s.types, &agentType{typeURL: url, id: t.ID, initialVersion: version})
		}
	}
	slices.SortFunc(s.types, func(a, b *agentType) int { return cmp.Compare(a.id, b.id) })
}

// has reports whether the agent has a resource already, so that no update contains it.
func (t *agentType) has(o *resource.Resource) bool {
	if t.acked == nil {
		return t.initial[o.FullName()] == o.Fingerprint()
	}
	old := t.acked.Get(o.FullName())
	return old != nil && old.Hash == o.Hash
}

func (t *agentType) connectedWith(snap *snapshot.Snapshot) bool {
	return t.initialVersion == checkpoint.ShortVersion(snap.TypeVersion(t.id))
}

// connectedWith reports whether the agent still has the resources with which it connected, and they are
// those of a snapshot. It is false if there are none: the agent may have no configuration at all.
func (s *agentStream) connectedWith(snap *snapshot.Snapshot) bool {
	return s.acked == nil && slices.ContainsFunc(s.types, func(t *agentType) bool { return t.initialVersion != "" }) &&
		!slices.ContainsFunc(s.types, func(t *agentType) bool { return !t.connectedWith(snap) })
}

// compareVersions finds the types that the agent has as they are in a snapshot, and asks it to list its
// resources of the others. So an agent without news lists nothing.
func (s *agentStream) compareVersions(snap *snapshot.Snapshot) error {
	s.isCompared = true
	response := &discovery.DeltaDiscoveryResponse{TypeUrl: checkpoint.ListTypeURL}
	for _, t := range s.types {
		if t.connectedWith(snap) {
			t.acked = snap.Resources(t.id)
		} else if t.initialVersion != "" {
			t.isListDue = true
			response.Resources = append(response.Resources, &discovery.Resource{Name: t.typeURL})
		}
	}
	if len(response.Resources) == 0 {
		return nil
	}
	return s.sendResponse(response, proto.Size(response), checkpoint.ListTypeURL, &pushSpan{})
}

func (s *agentStream) isWaitingForLists() bool {
	return slices.ContainsFunc(s.types, func(t *agentType) bool { return t.isListDue })
}

// handleList records the agent's resources of a type.
func (s *agentStream) handleList(r request) error {
	i := slices.IndexFunc(s.types, func(t *agentType) bool { return t.isListDue && t.typeURL == r.typeURL })
	if i < 0 {
		return status.Errorf(codes.InvalidArgument, "the hub has not asked for the type %.100q: an agent subscribes to checkpoints alone", r.typeURL)
	}
	s.types[i].isListDue, s.types[i].initial = false, r.initialVersions
	return nil
}

// changedXDSTypes yields the name and the new version of the types in which two updates differ for
// istiod. old may be nil. The Tracker gets no other types: only a report says that those are applied.
func (s *agentStream) changedXDSTypes(old, next *sentCheckpoint) iter.Seq2[string, string] {
	return func(yield func(name, version string) bool) {
		for _, t := range s.types {
			set := next.snap.XDSResources(t.id)
			if set.Type.IsXDS() && (old == nil || old.snap.XDSResources(t.id) != set) && !yield(typeNames[t.id], set.Version()) {
				return
			}
		}
	}
}

// hasSameResources reports whether an agent would get the same from two snapshots.
func hasSameResources(a, b *snapshot.Snapshot) bool {
	return a.Description() == b.Description() &&
		!slices.ContainsFunc(resource.Types[:], func(t *resource.Type) bool { return a.Resources(t.ID) != b.Resources(t.ID) })
}
