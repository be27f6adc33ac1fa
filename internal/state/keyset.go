package state

import (
	"iter"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// KeySet returns the stored keys of a jwksUri. It is zero before the outcome of the first fetch is known.
func (s *State) KeySet(uri string) intent.KeySetSpec {
	if o := s.Get(intent.KeySetPath(uri)); o != nil {
		return *o.KeySetSpec()
	}
	return intent.KeySetSpec{}
}

// ServicesWithKeySet yields the services that take keys from a jwksUri.
func (s *State) ServicesWithKeySet(uri string) iter.Seq[intent.Path] { return s.Lookup(ByKeySet, uri) }

// KeySetURIs returns the URIs whose keys some cluster needs, in order. They include those of active
// rollouts. The cost does not depend on how many services have each URI.
func (s *State) KeySetURIs() []string {
	states := []*State{s}
	for _, rollout := range s.ActiveRollouts() {
		states = append(states, s.WithRollout(rollout))
	}
	var uris []string
	for _, st := range states {
		for uri := st.nextKeySetURI(""); uri != ""; uri = st.nextKeySetURI(uri) {
			uris = append(uris, uri)
		}
	}
	slices.Sort(uris)
	return slices.Compact(uris)
}

// nextKeySetURI returns the URI that follows another one in the index, or "".
//
//go:noinline
func (s *State) nextKeySetURI(after string) (uri string) {
	const prefix = string(ByKeySet) + "\x00"
	open(s.index).Ascend(prefix+after+"\x01", func(key string, _ intent.Path) bool {
		if rest, ok := strings.CutPrefix(key, prefix); ok {
			uri, _, _ = strings.Cut(rest, "\x00")
		}
		return false
	})
	return uri
}

// ProjectOfKeySet returns the project with grants that alone takes keys from a jwksUri, or "".
func (s *State) ProjectOfKeySet(uri string) (project intent.Path) {
	services := slices.Collect(s.ServicesWithKeySet(uri))
	for _, rollout := range s.ActiveRollouts() {
		services = slices.AppendSeq(services, s.WithRollout(rollout).ServicesWithKeySet(uri))
	}
	for _, p := range services {
		if project != "" && p.Project() != project || s.Project(p) == nil {
			return ""
		}
		project = p.Project()
	}
	return project
}
