package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// PodServices returns a service, and the other services that select some of its pods.
func PodServices(s *state.State, service *intent.Object) []*intent.Object {
	return slices.AppendSeq([]*intent.Object{service}, ServicesWithCommonPods(s, service))
}

// OtherClientsOfPods yields the clients of the pods that the client at p calls, except for that client, which need not exist.
func OtherClientsOfPods(s *state.State, p intent.Path) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		service := s.Get(p.Service())
		if service == nil {
			return
		}
		for _, in := range PodServices(s, service) {
			for client := range s.List(intent.KindClient, in.Path) {
				if client.Path != p && !yield(client) {
					return
				}
			}
		}
	}
}

// SharedCIDRs returns those of a client's addresses that another client of the same pods also lists. The client may be
// from an earlier State.
func SharedCIDRs(s *state.State, client *intent.Object) []string {
	var others []string
	for other := range OtherClientsOfPods(s, client.Path) {
		others = append(others, other.ClientSpec().CIDRs...)
	}
	return intent.CommonCIDRs(client.ClientSpec().CIDRs, others)
}
