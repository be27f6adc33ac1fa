package istiod

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// explainExtraneous explains why istiod should not have o, an object that it was not sent. It returns "" for
// objects that Meshwright does not manage, and for objects that the cluster receives in its bundle.
func explainExtraneous(snap *snapshot.Snapshot, t *resource.Type, o *Object) string {
	current := snap.Resources(t.ID).Get(o.Metadata.Namespace + "/" + o.Metadata.Name)
	if o.IsFromMeshwright() && (current == nil || current.Version != o.Metadata.ResourceVersion) {
		return "istiod still has the object from an earlier configuration: restart istiod if this persists"
	}
	_, isOurs := o.Metadata.Annotations[resource.IntentsAnnotation]
	if isOurs && current == nil {
		return "the cluster's API server has a copy from an earlier configuration: delete that copy"
	}
	return ""
}

// listExtraneous counts the extraneous objects of the istiods in asked, and returns the first maxUnused of
// them.
func listExtraneous(asked []*istiod) (count uint32, first []*agentpb.ExtraneousResource) {
	all := map[response.ObjectRef]string{}
	for _, i := range asked {
		maps.Copy(all, i.extraneous)
	}
	refs := slices.SortedFunc(maps.Keys(all), func(a, b response.ObjectRef) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, ref := range refs[:min(len(refs), maxUnused)] {
		first = append(first, &agentpb.ExtraneousResource{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name, Reason: all[ref]})
	}
	return uint32(len(refs)), first
}
