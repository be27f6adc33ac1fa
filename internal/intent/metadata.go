package intent

import (
	"encoding/json"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Metadata is what every object has besides its spec. Users write the fields up to
// Labels. The REST API sets ManagedFields, and the store the others.
type Metadata struct {
	Name        string            `json:"name"`
	Description string            `json:"description,omitempty"`
	UserData1   string            `json:"userData1,omitempty"`
	UserData2   string            `json:"userData2,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`

	// ManagedFields says who has set which fields. It is empty as long as nobody has used
	// server-side apply on the object.
	ManagedFields []FieldManager `json:"managedFields,omitempty"`

	ResourceVersion string    `json:"resourceVersion,omitempty"` // revision that last changed the object
	Generation      int64     `json:"generation,omitempty"`      // counts changes of spec
	CreatedAt       time.Time `json:"createdAt,omitzero"`
	UpdatedAt       time.Time `json:"updatedAt,omitzero"`
}

// FieldManager is somebody who has set fields of an object.
type FieldManager struct {
	Manager   string          `json:"manager"`
	Operation string          `json:"operation"` // Apply, or Update for any other write
	Fields    json.RawMessage `json:"fieldsV1"`  // in the format of Kubernetes
}

// ObjectState is what a store knows of an object besides what users write, as far as the
// objects of clusters depend on it. Exports have it. A write that creates the object can
// give it, so that another store generates the same objects. Any other write ignores it.
type ObjectState struct {
	// CreatedAt is when the object was created: istiod prefers the older of two
	// conflicting objects.
	CreatedAt time.Time `json:"createdAt,omitzero"`

	// VirtualAddresses are those of an inbound's global name. The store gives it others if
	// they are in use. They may be outside the ranges of its settings, which hold for new
	// addresses.
	VirtualAddresses *VIP `json:"virtualAddresses,omitempty"`

	// Restrictions are those that deleted objects have left, by the collections below the
	// object that these were in. See restrictions.go.
	Restrictions []Path `json:"restrictions,omitempty"`

	// LastGateways are those of [Object.LastGateways].
	LastGateways []Gateway `json:"lastGateways,omitempty"`
}

// StateOf returns the state of an object.
func (s *Set) StateOf(o *Object) *ObjectState {
	state := ObjectState{CreatedAt: o.Metadata.CreatedAt, LastGateways: o.LastGateways}
	if o.Kind() == KindInbound {
		vip := s.VIP(s.Host(o))
		state.VirtualAddresses = &vip
	}
	for _, by := range s.restrictionsOf(o.Path) {
		state.Restrictions = append(state.Restrictions, by[len(o.Path)+1:])
	}
	return &state
}

// Exported yields the objects that another store needs to generate the same: clusters and
// logical clouds, then each group with all that is below it, then the rest. Parents come before their children.
func (s *Set) Exported() iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for _, k := range []Kind{KindCluster, KindLogicalCloud, KindGroup, KindRoleBinding, KindGenerator, KindRelayAuthority} {
			for top := range s.List(k, "") {
				if !yield(top) {
					return
				}
				for o := range s.Children(top.Path) {
					if !yield(o) {
						return
					}
				}
			}
		}
	}
}

// restrictionsOf returns the kept restrictions that end when an object is deleted.
func (s *Set) restrictionsOf(p Path) []Path {
	names := []Path{}
	switch p.Kind() {
	case KindInbound:
		names = append(names, accessPointsOf(p), clientsOf(p))
	case KindClient:
		names = append(names, accessPointsOf(p))
	case KindGroup:
		return s.restrictionsBelow(placementOf(p, ""))
	}
	return slices.DeleteFunc(names, func(by Path) bool { return !s.isRestricted(by) })
}

// Validate returns an [Error] with all that is wrong with the state of an object at a path,
// or nil.
func (s *ObjectState) Validate(p Path) error {
	var v field.Violations
	if vip := s.VirtualAddresses; vip != nil && (p.Kind() != KindInbound || !vip.V4.Is4() || !vip.V6.Is6() || !vip.V4.IsGlobalUnicast() || !vip.V6.IsGlobalUnicast()) {
		v.In("virtualAddresses").Add("must be the IPv4 and the IPv6 address of an inbound intent")
	}
	for i, name := range s.Restrictions {
		app, isPlacement := strings.CutPrefix(string(name), "placements/")
		isLegal := false
		switch p.Kind() {
		case KindInbound:
			isLegal = name == "clients" || name == "access-points"
		case KindClient:
			isLegal = name == "access-points"
		case KindGroup:
			isLegal = isPlacement && field.CheckName(app) == ""
		}
		if !isLegal {
			v.In("restrictions").At(i).Add("%q is not a restriction that a %s can have", field.Clip(string(name)), p.Kind().Noun())
		}
	}
	if len(s.LastGateways) > 0 && p.Kind() != KindCluster {
		v.In("lastGateways").Add("only a cluster has gateways")
	}
	if err := invalidError(&v, "the state of the object is invalid"); err != nil || len(s.LastGateways) == 0 {
		return err
	}
	record := Object{Path: p, Metadata: Metadata{Name: p.Name()}, Spec: &ClusterSpec{Gateways: s.LastGateways}}
	record.Normalize()
	return record.Validate()
}

// restoreState gives a new object the state that another store had.
func (tx *txn) restoreState(o *Object, state *ObjectState) {
	if !state.CreatedAt.IsZero() {
		o.Metadata.CreatedAt = normalizeTime(state.CreatedAt)
	}
	o.LastGateways = state.LastGateways
	for _, name := range state.Restrictions {
		tx.addRestriction(o.Path + "/" + name)
	}
	if state.VirtualAddresses != nil && o.Kind() == KindInbound {
		tx.wantedVIPs[o.Path] = *state.VirtualAddresses
	}
}

// allocateWantedVIPs gives new hosts the addresses that their inbounds had in another store,
// as far as they are free.
func (tx *txn) allocateWantedVIPs() {
	for _, p := range sortedKeys(tx.wantedVIPs) {
		inbound, vip := tx.next.Get(Path(p)), tx.wantedVIPs[Path(p)]
		if inbound == nil {
			continue
		}
		host := tx.next.Host(inbound)
		_, hasSome := tx.next.vips.Get(host)
		isFree := !tx.next.has(byVIP, vip.V4.String()) && !tx.next.has(byVIP, vip.V6.String())
		if _, isReserved := tx.base.reservedVIP(host); !hasSome && !isReserved && isFree {
			tx.setVIP(host, vip)
		}
	}
}

// setVIP stores the addresses of a host.
func (tx *txn) setVIP(host string, vip VIP) {
	if tx.allocatedVIPs == nil {
		tx.allocatedVIPs = map[string]VIP{}
	}
	tx.allocatedVIPs[host] = vip
	tx.vips().Set(host, vip)
	for _, key := range vip.keys(host) {
		tx.index().Set(key, Path(host))
	}
}

// chooseVIP returns the addresses for a new host: those that a rollout has reserved, or free ones.
func (tx *txn) chooseVIP(host string) (VIP, error) {
	if vip, isReserved := tx.base.reservedVIP(host); isReserved {
		return vip, nil
	}
	return tx.nextFreeVIP()
}
