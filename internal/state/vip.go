package state

import (
	"encoding/binary"
	"maps"
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// VIP returns the virtual addresses of a host, or the zero VIP if it has none.
//
//go:noinline
func (s *Set) VIP(host string) intent.VIP {
	vip, _ := get(s.vips, host)
	return vip
}

// HostWithVIP returns the host for which an object needs virtual addresses, or "". It is the global
// name of an inbound, or the host of an outbound. No host is both.
func (s *Set) HostWithVIP(o *intent.Object) string {
	switch spec := o.Spec.(type) {
	case *intent.InboundSpec:
		return s.Host(o)
	case *intent.OutboundSpec:
		if spec.NeedsVIP() {
			return spec.ExternalServiceName
		}
	}
	return ""
}

// needsVIP reports whether any object needs virtual addresses for a host.
func (s *Set) needsVIP(host string) bool { return s.has(byHost, host) || s.has(byOutboundVIP, host) }

// allocateVIPs releases the addresses of hosts that no longer need them, then allocates
// addresses for new hosts. With an error it returns the object that got no address.
func (tx *txn) allocateVIPs(affected affectedObjects) (intent.Path, error) {
	for _, host := range tx.releasedHosts(affected) {
		vip, ok := tx.vips().Delete(host)
		if !ok {
			continue
		}
		tx.releasedVIPs = append(tx.releasedVIPs, StoredVIP{host, vip})
		for _, key := range vipKeys(vip, host) {
			tx.index().Delete(key)
		}
	}
	tx.allocateWantedVIPs()
	for _, p := range slices.Sorted(maps.Keys(affected)) {
		host := tx.next.HostWithVIP(tx.next.Get(p))
		if _, ok := get(tx.next.vips, host); ok || host == "" {
			continue
		}
		vip, err := tx.chooseVIP(host)
		if err != nil {
			return p, err
		}
		tx.setVIP(host, vip)
	}
	tx.shareVIPs()
	return "", nil
}

// shareVIPs counts the addresses of a new outbound's host as allocated even if another outbound has them already.
// A rollout then reserves them, and keeps them if the other one, which may be another project's, is deleted.
func (tx *txn) shareVIPs() {
	for _, c := range tx.changes() {
		if c.New == nil || c.Path.Kind() != intent.KindOutbound {
			continue
		}
		if host := tx.next.HostWithVIP(c.New); host != "" && (c.Old == nil || tx.base.HostWithVIP(c.Old) != host) {
			tx.setVIP(host, tx.next.VIP(host))
		}
	}
}

// releasedHosts returns, in order, the hosts for which changed objects needed addresses, and
// no object needs any now.
func (tx *txn) releasedHosts(affected affectedObjects) []string {
	lost := map[string]bool{}
	check := func(p intent.Path) {
		if old := tx.base.Get(p); old != nil {
			lost[tx.base.HostWithVIP(old)] = true
		}
	}
	for p := range affected {
		check(p)
	}
	for _, p := range tx.changedPaths {
		check(p)
	}
	delete(lost, "")
	return slices.DeleteFunc(slices.Sorted(maps.Keys(lost)), tx.next.needsVIP)
}

// nextFreeVIP returns the next pair of addresses of which neither is in use. It
// goes through the whole range before it uses a released address again.
func (tx *txn) nextFreeVIP() (intent.VIP, error) {
	settings := tx.next.settings
	size := vipRangeSize(settings)
	tries := size
	if open(tx.next.vips).Len() >= int(size) { // all are in use, so don't try each
		tries = 0
	}
	for range tries {
		offset := tx.next.nextVIP % size
		tx.next.nextVIP = (offset + 1) % size
		if offset == 0 || offset == size-1 { // network and broadcast address
			continue
		}
		vip := intent.VIP{V4: addrAt(settings.VIPv4, offset), V6: addrAt(settings.VIPv6, offset)}
		if !tx.next.has(byVIP, vip.V4.String()) && !tx.next.has(byVIP, vip.V6.String()) {
			return vip, nil
		}
	}
	return intent.VIP{}, intent.Errorf(intent.Conflict, "no virtual address is left in %s: delete inbound or outbound intents, or give the store a larger range", settings.VIPv4)
}

// vipRangeSize returns the number of addresses in the store's range.
func vipRangeSize(settings intent.Settings) uint32 {
	return 1 << min(settings.VIPv4.Addr().BitLen()-settings.VIPv4.Bits(), 24)
}

// The ranges of [Set.InstanceVIP]. 240.0.0.0/4 is reserved (RFC 1112), and 100::/64 is for discarding (RFC 6666).
var instanceRangeV4, instanceRangeV6 = netip.MustParsePrefix("240.0.0.0/8"), netip.MustParsePrefix("100::/64")

// InstanceVIP returns the address that all per-cluster names of a global host resolve to. Sidecars
// tell the names apart by the Host header.
//
// It differs from the host's own address, so that a request to that address does not go to just one
// instance. It also differs between hosts: ztunnel routes by address and ignores exportTo, so with a
// common address it could send one project's request to the service of another.
func (s *Set) InstanceVIP(host string) intent.VIP {
	own, size := s.VIP(host).V4.As16(), vipRangeSize(s.settings)
	offset := binary.BigEndian.Uint32(own[12:]) % size
	if s.settings.VIPv4.Contains(instanceRangeV4.Addr()) {
		offset += size
	}
	return intent.VIP{V4: addrAt(instanceRangeV4, offset), V6: addrAt(instanceRangeV6, offset)}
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
func vipKeys(v intent.VIP, host string) []string {
	return []string{indexKey(byVIP, v.V4.String(), intent.Path(host)), indexKey(byVIP, v.V6.String(), intent.Path(host))}
}

// allocateWantedVIPs gives new hosts the addresses that their intents had in another store,
// as far as they are free.
func (tx *txn) allocateWantedVIPs() {
	for _, p := range slices.Sorted(maps.Keys(tx.wantedVIPs)) {
		o, vip := tx.next.Get(p), tx.wantedVIPs[p]
		if o == nil || tx.next.HostWithVIP(o) == "" {
			continue
		}
		host := tx.next.HostWithVIP(o)
		_, hasSome := get(tx.next.vips, host)
		isFree := !tx.next.has(byVIP, vip.V4.String()) && !tx.next.has(byVIP, vip.V6.String())
		if _, isReserved := tx.reservedVIP(host); !hasSome && !isReserved && isFree {
			tx.setVIP(host, vip)
		}
	}
}

// setVIP stores the addresses of a host.
func (tx *txn) setVIP(host string, vip intent.VIP) {
	if tx.allocatedVIPs == nil {
		tx.allocatedVIPs = map[string]intent.VIP{}
	}
	tx.allocatedVIPs[host] = vip
	tx.vips().Set(host, vip)
	for _, key := range vipKeys(vip, host) {
		tx.index().Set(key, intent.Path(host))
	}
}

// chooseVIP returns the addresses for a new host: those that a rollout has reserved, or free ones.
func (tx *txn) chooseVIP(host string) (intent.VIP, error) {
	if vip, isReserved := tx.reservedVIP(host); isReserved {
		return vip, nil
	}
	return tx.nextFreeVIP()
}
