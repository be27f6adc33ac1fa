package intent

import (
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
)

// LocalClusterFields are the fields that affect only the cluster's own objects, so its installer may always
// change them.
var LocalClusterFields = []string{"ipFamilies", "istio.pathNormalization", "istio.revision"}

// WritableFields specifies which cluster record fields an installer may change in addition to
// [LocalClusterFields]. It is part of the role binding, which only admins can write.
type WritableFields struct {
	Fields       []string `json:"fields,omitempty"`       // names from [ClusterFields]
	GatewayCIDRs []string `json:"gatewayCIDRs,omitempty"` // ranges that new gateway addresses must be in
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

// Allows reports whether an installer may change the named field of the stored record to its value in claim,
// the record that the installer submitted. A nil WritableFields allows nothing.
func (a *WritableFields) Allows(name string, record, claim *ClusterSpec) bool {
	if a == nil {
		return false
	}
	isListed := slices.Contains(a.Fields, name)
	switch {
	case name == "istio.version": // a downgrade, or stating a version for the first time, could cause other users' writes to be rejected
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

// coversNewAddresses reports whether each gateway address in claim is either within GatewayCIDRs or already an
// address of the same gateway in record. A host name is never within a range, because its owner controls what
// it resolves to.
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
