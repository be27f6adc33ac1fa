package affected

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// addIngressNeighbors adds the inbounds that share a server of the ingress gateways with an affected
// one. Those of its host depend on its routes. Those with its certificate may be thousands,
// and depend only on its host and clusters.
func (f *finder) addIngressNeighbors(old, next *state.Set) {
	listed := map[*state.Set]map[intent.Path]bool{old: {}, next: {}} // the inbounds of the certificates that are done
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		if unit.Kind() != intent.KindInbound {
			continue
		}
		isChanged := !reflect.DeepEqual(serverUseOf(old, unit), serverUseOf(next, unit))
		for _, set := range []*state.Set{old, next} {
			o := set.Get(unit)
			if o == nil {
				continue
			}
			for _, other := range set.InboundsOfHost(o) {
				f.add(other.Path)
			}
			if isChanged && !listed[set][unit] {
				for other := range set.InboundsWithCertificateOf(o) {
					f.add(other.Path)
					listed[set][other.Path] = true
				}
			}
		}
	}
}

// addWildcardInbounds adds the inbounds with a wildcard name in a project that is created or deleted. Such
// a name conflicts with the names of other projects only while its own project has grants.
func (f *finder) addWildcardInbounds(set *state.Set, project state.Change) {
	if project.Effect() == intent.Replaced {
		return
	}
	for in := range set.List(intent.KindInbound, project.Path) {
		if strings.HasPrefix(set.ExternalHost(in), "*") {
			f.add(in.Path)
		}
	}
}

// A serverUse has the facts about an inbound on which others with its certificate depend.
type serverUse struct {
	host         string
	certificates *intent.Certificates
	clusters     []intent.Path
	conflicts    []state.Conflict
}

// serverUseOf returns the zero value unless gateways serve HTTPS for an inbound.
func serverUseOf(set *state.Set, inbound intent.Path) serverUse {
	o := set.Get(inbound)
	if o == nil {
		return serverUse{}
	}
	spec := o.Spec.(*intent.InboundSpec)
	if e := spec.HTTPExposure(); e == nil || !e.IsTerminated() {
		return serverUse{}
	}
	return serverUse{set.ExternalHost(o), spec.Certificates(), set.ServerClusters(o), set.Conflicts(o)}
}
