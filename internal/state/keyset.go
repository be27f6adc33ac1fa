package state

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// KeySet returns the stored keys for a jwksUri. It returns the zero value until the first fetch has succeeded
// or failed.
func (s *State) KeySet(uri string) intent.KeySetSpec {
	if o := s.Get(intent.KeySetPath(uri)); o != nil {
		return *o.KeySetSpec()
	}
	return intent.KeySetSpec{}
}

// ServicesWithKeySet yields the services that use the jwksUri uri.
func (s *State) ServicesWithKeySet(uri string) iter.Seq[intent.Path] { return s.Lookup(ByKeySet, uri) }

// KeySetURIs returns the sorted URIs whose keys any cluster needs, including URIs in active rollouts. Its cost
// does not depend on how many services use each URI.
func (s *State) KeySetURIs() []string {
	states := []*State{s}
	for _, rollout := range s.ActiveRollouts() {
		states = append(states, s.WithHold(rollout))
	}
	var uris []string
	for _, st := range states {
		for uri := st.nextValue(ByKeySet, ""); uri != ""; uri = st.nextValue(ByKeySet, uri) {
			uris = append(uris, uri)
		}
	}
	slices.Sort(uris)
	return slices.Compact(uris)
}

// ProjectOfKeySet returns the project that uses the jwksUri uri, if it is the only such project and has grants.
// Otherwise it returns "".
func (s *State) ProjectOfKeySet(uri string) (project intent.Path) {
	services := slices.Collect(s.ServicesWithKeySet(uri))
	for _, rollout := range s.ActiveRollouts() {
		services = slices.AppendSeq(services, s.WithHold(rollout).ServicesWithKeySet(uri))
	}
	for _, p := range services {
		if (project != "" && p.Project() != project) || s.Project(p) == nil {
			return ""
		}
		project = p.Project()
	}
	return project
}
