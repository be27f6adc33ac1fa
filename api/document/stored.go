package document

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Expand derives the spec and the entries of a service from its [intent.Object.Document]. It returns parents before
// their children, and ignores service.Spec. The entries have the service's creation time, and no version.
//
// Each node calls Expand for each stored version of a service, so the defaults that it applies are part of the store's
// format. It validates nothing, and fails only if the document can't be decoded.
func Expand(service *intent.Object) (_ *v1.ServiceSpec, entries []*intent.Object, _ error) {
	written, err := decodeService(service)
	if err != nil {
		return nil, nil, err
	}
	d := decoder{maxObjects: math.MaxInt}
	top := d.newObject(service.Path, v1.Metadata{})
	d.setService(top, written)
	for _, entry := range d.objects[1:] {
		entry.Object.Metadata.CreatedAt = service.Metadata.CreatedAt
		entries = append(entries, entry.Object)
	}
	return top.Object.ServiceSpec(), entries, nil
}

// Compose returns an [intent.Object.Document] that expands to the spec of service and to entries. It starts with the
// document of service, which may be nil or outdated, and rewrites only the parts that differ: a client with its client
// rules, a route, or the rest of the spec. New entries are appended.
//
// It returns an error if the objects can't be written as a document, which does not happen to valid objects.
func Compose(service *intent.Object, entries []*intent.Object) (cbor.RawMessage, error) {
	spec, before, err := Expand(service)
	if err != nil {
		return nil, err
	}
	old, next := groupEntries(before), groupEntries(entries)
	hasSameSpec := service.Document != nil && intent.IsSameEncoded(spec, service.Spec)
	if hasSameSpec && maps.EqualFunc(old, next, isSameEntry) {
		return service.Document, nil
	}

	written, err := decodeService(service)
	if err != nil {
		return nil, err
	}
	clientPath := func(c v1.ClientEntry) intent.Path { return service.Path.Child(intent.KindClient, c.Name) }
	routePath := func(r v1.RouteEntry) intent.Path { return service.Path.Child(intent.KindRoute, r.Name) }
	written.Clients = updateList(written.Clients, intent.KindClient, old, next, clientPath, clientEntry)
	written.Routes = updateList(written.Routes, intent.KindRoute, old, next, routePath, routeEntry)

	// The rest of the spec may change even if it has not been edited, because an entry may require an explicit protocol.
	rewritten := shortenService(service.Path, service.ServiceSpec())
	rewritten.Clients = written.Clients
	rewritten.Routes = written.Routes
	for _, candidate := range []*v1.ServiceDocumentSpec{written, rewritten} {
		composed := &intent.Object{Path: service.Path, Document: encodeService(candidate)}
		if spec, now, err := Expand(composed); err != nil {
			return nil, err
		} else if intent.IsSameEncoded(spec, service.Spec) && maps.EqualFunc(groupEntries(now), next, isSameEntry) {
			return composed.Document, nil
		}
	}
	return nil, &intent.Error{Kind: intent.Invalid, Path: service.Path, Detail: "the service can't be written as a document without changing its meaning"}
}

// entryGroups maps each route to itself, and each client to itself followed by its rules in path order.
type entryGroups map[intent.Path][]*intent.Object

func groupEntries(entries []*intent.Object) entryGroups {
	groups := entryGroups{}
	for _, o := range slices.SortedFunc(slices.Values(entries), func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) }) {
		top := o.Path
		if o.Kind() == intent.KindClientRule {
			top = top.Parent()
		}
		groups[top] = append(groups[top], o)
	}
	return groups
}

func isSameEntry(a, b []*intent.Object) bool { return slices.EqualFunc(a, b, HaveSameContent) }

// HaveSameContent reports whether two objects are equal in everything that users write.
func HaveSameContent(a, b *intent.Object) bool {
	return a == b || (a.Metadata.HasSameText(&b.Metadata) && intent.IsSameEncoded(a.Spec, b.Spec))
}

// updateList returns a list of entries that expands to the objects of the given kind in next. old is the expansion of
// list.
func updateList[Entry any](
	list []Entry,
	kind intent.Kind,
	old, next entryGroups,
	pathOf func(Entry) intent.Path,
	newEntry func([]*intent.Object) Entry,
) (out []Entry) {
	for _, entry := range list {
		switch p := pathOf(entry); {
		case isSameEntry(old[p], next[p]):
			out = append(out, entry)
		case next[p] != nil:
			out = append(out, newEntry(next[p]))
		}
	}
	for _, p := range slices.Sorted(maps.Keys(next)) {
		if old[p] == nil && p.Kind() == kind {
			out = append(out, newEntry(next[p]))
		}
	}
	return out
}

func clientEntry(objects []*intent.Object) v1.ClientEntry {
	client := objects[0]
	entry := v1.ClientEntry{Name: client.Path.Name(), ClientSpec: shortenClient(client.Path, client.ClientSpec(), objects[1:])}
	entry.EntryMetadata, entry.EMCO.EMCOEntry = splitMetadata(client.Metadata)
	return entry
}

func routeEntry(objects []*intent.Object) v1.RouteEntry {
	route := objects[0]
	entry := v1.RouteEntry{Name: route.Path.Name(), RouteSpec: *route.RouteSpec()}
	entry.EntryMetadata, entry.EMCO = splitMetadata(route.Metadata)
	return entry
}

// OmitsProtocol reports whether service has a document that leaves the protocol of any port to the default.
func OmitsProtocol(service *intent.Object) bool {
	written, err := decodeService(service)
	if err != nil || service.Document == nil { // the store holds only documents that it has decoded
		return false
	}
	return slices.ContainsFunc(written.Service().Ports, func(p v1.ServicePort) bool { return p.Protocol == "" })
}

// ReplaceKey returns the document of service with key in place of its private key. The rest stays as it was written.
func ReplaceKey(service *intent.Object, key string) cbor.RawMessage {
	written, err := decodeService(service)
	if err != nil || written.StoredCertificates() == nil {
		return service.Document
	}
	written.StoredCertificates().ServerPrivateKey = key
	return encodeService(written)
}

// CheckSize returns an [intent.Error] if the document of service, which has the given number of entries, is too large
// to be exported and applied again.
func CheckSize(service *intent.Object, entries int) error {
	document, err := Encode(service, nil)
	if err != nil {
		return err
	}
	text, err := json.Marshal(document)
	if err == nil && (len(text) > MaxBytes || entries > maxEntries) {
		detail := fmt.Sprintf("the service's document would exceed the limit of %d MiB or %d entries: move some of its clients to another service",
			MaxBytes>>20, maxEntries)
		return &intent.Error{Kind: intent.Invalid, Path: service.Path, Detail: detail}
	}
	return err
}

func encodeService(spec *v1.ServiceDocumentSpec) cbor.RawMessage {
	data, _ := intent.CBOREncoding.Marshal(spec) // the type contains nothing that can't be encoded
	return data
}

// decodeService returns a new copy of the spec in the document of service, which is empty if there is no document.
func decodeService(service *intent.Object) (*v1.ServiceDocumentSpec, error) {
	spec := &v1.ServiceDocumentSpec{}
	if service.Document == nil {
		return spec, nil
	}
	if err := intent.CBORDecoding.Unmarshal(service.Document, spec); err != nil {
		return nil, fmt.Errorf("decode the document of %s: %w", Name(service.Path), err)
	}
	return spec, nil
}
