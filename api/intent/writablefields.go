package intent

import (
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
)

// LocalClusterFields shape only the objects of their own cluster, so its installer may always change them.
var LocalClusterFields = []string{"ipFamilies", "istio.pathNormalization", "istio.revision"}

// WritableFields names the other changes of its cluster's record that an installer may make.
// It is part of the role binding, which only admins write.
type WritableFields struct {
	Fields       []string `json:"fields,omitempty"`       // of [ClusterFields]
	GatewayCIDRs []string `json:"gatewayCIDRs,omitempty"` // in which new addresses of gateways must be
}

func (a *WritableFields) validate(v *field.Violations) {
	for i, name := range a.Fields {
		v.In("fields").At(i).OneOf(name, ClusterFields...)
	}
	for i, text := range a.GatewayCIDRs {
		if prefix, err := netip.ParsePrefix(text); err != nil || prefix != prefix.Masked() {
			v.In("gatewayCIDRs").At(i).Add("%q is not an address range such as 192.0.2.0/28", field.Clip(text))
		}
	}
}

// Allows reports whether a field of a record may get the value that it has in a claim. The allowance may be nil.
func (a *WritableFields) Allows(name string, record, claim *ClusterSpec) bool {
	if a == nil {
		return false
	}
	isListed := slices.Contains(a.Fields, name)
	switch {
	case name == "istio.version": // an older release, or the first that is stated, would have the writes of others refused
		old, wasStated := record.Istio.MinorRelease()
		next, isStated := claim.Istio.MinorRelease()
		return isListed && wasStated && isStated && next >= old
	case name == "gateways" && len(a.GatewayCIDRs) > 0:
		return (isListed || differsInAddressesOnly(record, claim)) && a.coversNewAddresses(record, claim)
	}
	return isListed
}

// differsInAddressesOnly reports whether two records have the same gateways, apart from their addresses.
func differsInAddressesOnly(record, claim *ClusterSpec) bool {
	digestWithoutAddresses := func(c ClusterSpec) string {
		c.Gateways = slices.Clone(c.Gateways)
		for i := range c.Gateways {
			c.Gateways[i].Addresses = nil
		}
		return c.FieldDigest("gateways")
	}
	return digestWithoutAddresses(*record) == digestWithoutAddresses(*claim)
}

// coversNewAddresses reports whether each address of the claim's gateways is in a range, or is that of the same
// gateway in the record. A host name is in no range: its owner decides where it leads.
func (a *WritableFields) coversNewAddresses(record, claim *ClusterSpec) bool {
	for _, g := range claim.Gateways {
		i := slices.IndexFunc(record.Gateways, func(old Gateway) bool { return old.Name == g.Name && old.Role == g.Role })
		for _, address := range g.Addresses {
			if isKnown := i >= 0 && slices.Contains(record.Gateways[i].Addresses, address); !isKnown && !a.covers(address) {
				return false
			}
		}
	}
	return true
}

func (a *WritableFields) covers(address string) bool {
	ip, err := netip.ParseAddr(address)
	return err == nil && slices.ContainsFunc(a.GatewayCIDRs, func(text string) bool {
		prefix, err := netip.ParsePrefix(text)
		return err == nil && prefix.Contains(ip)
	})
}
