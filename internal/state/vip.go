package state

import (
	"crypto/sha256"
	"encoding/binary"
	"net/netip"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// VIP returns the virtual addresses of a host, or the zero VIP if it has none.
//
//go:noinline // see tree.go
func (s *State) VIP(host string) v1.VIP {
	track(s.reads, addressSpace, host)
	vip, _ := get(s.vips, host)
	return vip
}

// HostWithVIP returns the host for which o needs virtual addresses, or "". This is a service's global name or
// an external service's host. No host can be both.
func (s *State) HostWithVIP(o *intent.Object) string {
	switch spec := o.Spec.(type) {
	case *v1.ServiceSpec:
		return s.Host(o)
	case *v1.ExternalServiceSpec:
		if spec.NeedsVIP() {
			return spec.Host
		}
	}
	return ""
}

// NeedsVIP reports whether any object needs virtual addresses for a host.
func (s *State) NeedsVIP(host string) bool {
	return s.Has(ByHost, host) || s.Has(ByExternalServiceVIP, host)
}

// VIPRangeSize returns the number of addresses in the store's range.
func VIPRangeSize(settings intent.Settings) uint32 {
	return 1 << min(settings.VIPv4.Addr().BitLen()-settings.VIPv4.Bits(), 24)
}

// The ranges of [State.InstanceVIP]. 240.0.0.0/4 is reserved (RFC 1112), and 100::/64 is the discard prefix
// (RFC 6666).
var instanceRangeV4, instanceRangeV6 = netip.MustParsePrefix("240.0.0.0/8"), netip.MustParsePrefix("100::/64")

// InstanceVIP returns the address that all per-cluster names of a global host resolve to. Sidecars distinguish
// the names by the Host header.
//
// The address differs from the host's own address, so that a request to the host's address is not pinned to one
// instance. It also differs between hosts: ztunnel routes by address and ignores exportTo, so with a shared
// address it could send one project's request to another project's service.
func (s *State) InstanceVIP(host string) v1.VIP {
	own := s.VIP(host).V4.As16()
	size := VIPRangeSize(s.settings)
	offset := binary.BigEndian.Uint32(own[12:]) % size
	if s.settings.VIPv4.Contains(instanceRangeV4.Addr()) {
		offset += size
	}
	return v1.VIP{V4: addrAt(instanceRangeV4, offset), V6: addrAt(instanceRangeV6, offset)}
}

// addrAt returns the address at an offset into a prefix.
func addrAt(p netip.Prefix, offset uint32) netip.Addr {
	raw := p.Masked().Addr().AsSlice()
	for i := len(raw) - 1; i >= 0 && offset > 0; i-- {
		offset += uint32(raw[i])
		raw[i] = byte(offset)
		offset >>= 8
	}
	addr, _ := netip.AddrFromSlice(raw)
	return addr
}

// vipKeys returns the index keys of a host's addresses.
func vipKeys(v v1.VIP, host string) []string {
	return []string{indexKey(ByVIP, v.V4.String(), intent.Path(host)), indexKey(ByVIP, v.V6.String(), intent.Path(host))}
}

// TakenVIPs returns the number of addresses that are unavailable to new hosts, including the network and
// broadcast addresses. The result is not added to the read set, because otherwise all writes of new services
// would conflict with each other.
func (s *State) TakenVIPs() int {
	n := 2 + open(s.vips).Len()
	for _, o := range s.ActiveRollouts() {
		n += len(o.RolloutSpec().Hold.VIPs)
	}
	return n
}

// SetVIP stores the addresses of a host, or releases them if vip is zero.
func (tx *Txn) SetVIP(host string, vip v1.VIP) {
	old := tx.next.VIP(host)
	if old == vip {
		return
	}
	if old.V4.IsValid() {
		writable(tx, &tx.next.vips).Delete(host)
		tx.sideEffects.ReleasedVIPs = append(tx.sideEffects.ReleasedVIPs, StoredVIP{host, old})
		for _, key := range vipKeys(old, host) {
			tx.setIndex(key, "")
		}
	}
	if vip.V4.IsValid() {
		writable(tx, &tx.next.vips).Set(host, vip)
		for _, key := range vipKeys(vip, host) {
			tx.setIndex(key, intent.Path(host))
		}
	}
	track(tx.writes, addressSpace, host)
	tx.outcome.VIPs = append(tx.outcome.VIPs, StoredVIP{host, vip})
}

// IsFreeVIP reports whether no host uses either address, and no rollout has reserved them.
func (s *State) IsFreeVIP(vip v1.VIP) bool {
	return !s.Has(ByVIP, vip.V4.String()) && !s.Has(ByVIP, vip.V6.String())
}

// FreeVIP returns the first free addresses starting from a hash of host. Two stores with the same hosts therefore assign
// the same addresses, unless there is a collision. The error is an [intent.Error].
func (s *State) FreeVIP(host string) (v1.VIP, error) {
	usable := VIPRangeSize(s.Settings()) - 2 // exclude the network and broadcast addresses
	sum := sha256.Sum256([]byte(host))
	first := binary.BigEndian.Uint32(sum[:]) % usable
	for i := range usable {
		if vip := s.VIPAt(1 + (first+i)%usable); s.IsFreeVIP(vip) {
			return vip, nil
		}
	}
	return v1.VIP{}, intent.Errorf(intent.Conflict,
		"no virtual address is left in %s: delete services or external services, or configure a larger range for the store",
		s.settings.VIPv4)
}

// VIPAt returns the addresses at an offset into the store's ranges.
func (s *State) VIPAt(offset uint32) v1.VIP {
	return v1.VIP{V4: addrAt(s.settings.VIPv4, offset), V6: addrAt(s.settings.VIPv6, offset)}
}
