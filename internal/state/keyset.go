package state

import (
	"iter"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// KeySet returns the stored keys of a jwksUri. It is zero before the outcome of the first fetch is known.
func (s *Set) KeySet(uri string) intent.KeySetSpec {
	if o := s.Get(intent.KeySetPath(uri)); o != nil {
		return *o.Spec.(*intent.KeySetSpec)
	}
	return intent.KeySetSpec{}
}

// InboundsWithKeySet yields the inbounds that take keys from a jwksUri.
func (s *Set) InboundsWithKeySet(uri string) iter.Seq[intent.Path] { return s.Lookup(ByKeySet, uri) }

// KeySetURIs returns the URIs whose keys some cluster needs, in order. They include those of active
// rollouts. The cost does not depend on how many inbounds have each URI.
func (s *Set) KeySetURIs() []string {
	sets := []*Set{s}
	for _, rollout := range s.ActiveRollouts() {
		sets = append(sets, s.WithRollout(rollout))
	}
	var uris []string
	for _, set := range sets {
		for uri := set.nextKeySetURI(""); uri != ""; uri = set.nextKeySetURI(uri) {
			uris = append(uris, uri)
		}
	}
	slices.Sort(uris)
	return slices.Compact(uris)
}

// nextKeySetURI returns the URI that follows another one in the index, or "".
//
//go:noinline
func (s *Set) nextKeySetURI(after string) (uri string) {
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
func (s *Set) ProjectOfKeySet(uri string) (project intent.Path) {
	inbounds := slices.Collect(s.InboundsWithKeySet(uri))
	for _, rollout := range s.ActiveRollouts() {
		inbounds = slices.AppendSeq(inbounds, s.WithRollout(rollout).InboundsWithKeySet(uri))
	}
	for _, p := range inbounds {
		if project != "" && p.Project() != project || s.Project(p) == nil {
			return ""
		}
		project = p.Project()
	}
	return project
}
