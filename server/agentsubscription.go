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

// agentType holds a stream's state for one resource type that the agent receives.
type agentType struct {
	typeURL        string
	id             resource.TypeID
	initialVersion string                // the abbreviated hash of the agent's resources when it connected
	isListDue      bool                  // the node has asked the agent to list its resources, and is waiting for the list
	initial        map[string]string     // that list, as fingerprints by name; requested only if initialVersion differs
	acked          *snapshot.ResourceSet // the resources that the agent is known to have; if nil, use initial
}

// subscribe records the types that the agent requests and is allowed to receive. versions maps each type URL to
// the abbreviated hash of the agent's resources of that type (see [checkpoint.ShortVersion]).
func (s *agentStream) subscribe(versions map[string]string) {
	s.subscribed = true
	mayHaveSecrets := s.client.identity != nil && s.client.identity.IsAgentOf(s.cluster)
	var types resource.TypeMask
	for url, version := range versions {
		t, known := resource.AnyTypeByURL(url)
		if !known || types.Has(t.ID) {
			continue
		}
		if t.ID != resource.Secret || mayHaveSecrets {
			types |= resource.MaskOf(t.ID)
			s.types = append(s.types, &agentType{typeURL: url, id: t.ID, initialVersion: version})
		}
	}
	slices.SortFunc(s.types, func(a, b *agentType) int { return cmp.Compare(a.id, b.id) })
}

// has reports whether the agent already has resource o with the same content, in which case updates omit o.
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

// connectedWith reports whether the agent still has the resources that it had when it connected, and they match
// snap. It returns false if the agent connected without resources, because the agent may then have no
// configuration at all.
func (s *agentStream) connectedWith(snap *snapshot.Snapshot) bool {
	if s.acked != nil {
		return false
	}
	hadResources := slices.ContainsFunc(s.types, func(t *agentType) bool { return t.initialVersion != "" })
	differs := func(t *agentType) bool { return !t.connectedWith(snap) }
	return hadResources && !slices.ContainsFunc(s.types, differs)
}

// compareVersions compares the version of each type that the agent sent when it connected with the version in
// snap. If they differ and the agent has resources of that type, the agent is asked to list them, so that the
// node can send only the difference. An agent that is up to date lists nothing.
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

// handleList records the list of resources that the agent sent for one type. It returns an error unless
// compareVersions asked for that list.
func (s *agentStream) handleList(r request) error {
	i := slices.IndexFunc(s.types, func(t *agentType) bool { return t.isListDue && t.typeURL == r.typeURL })
	if i < 0 {
		return status.Errorf(codes.InvalidArgument,
			"unexpected request for type %.100q: an agent may subscribe only to checkpoints, and may list its resources of another type only when the hub asks for that list",
			r.typeURL)
	}
	s.types[i].isListDue = false
	s.types[i].initial = r.initialVersions
	return nil
}

// changedXDSTypes yields the name and new version of each xDS type that differs between the updates old and
// next. old may be nil. It skips the types that go to the cluster's API server instead of istiod, because only
// the agent's status report can show that those were applied.
func (s *agentStream) changedXDSTypes(old, next *sentCheckpoint) iter.Seq2[string, string] {
	return func(yield func(name, version string) bool) {
		for _, t := range s.types {
			set := next.snap.XDSResources(t.id)
			if !set.Type.IsXDS() {
				continue
			}
			isChanged := old == nil || old.snap.XDSResources(t.id) != set
			if isChanged && !yield(typeNames[t.id], set.Version()) {
				return
			}
		}
	}
}

// hasSameResources reports whether an agent would receive the same content from the snapshots a and b.
func hasSameResources(a, b *snapshot.Snapshot) bool {
	return a.Description() == b.Description() &&
		!slices.ContainsFunc(resource.Types[:], func(t *resource.Type) bool { return a.Resources(t.ID) != b.Resources(t.ID) })
}
