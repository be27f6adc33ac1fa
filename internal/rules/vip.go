package rules

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// allocateVIPs releases the addresses of hosts that no longer need them, then allocates addresses for new
// hosts. On error, it also returns the path of the object for which allocation failed.
func (tx *txn) allocateVIPs() (intent.Path, error) {
	paths := tx.pathsWithHosts()
	for _, p := range paths {
		if host := vipHostAt(tx.base, p); host != "" && !tx.next.NeedsVIP(host) {
			tx.SetVIP(host, v1.VIP{})
		}
	}
	tx.allocateWantedVIPs()
	for _, p := range paths {
		host := vipHostAt(tx.next, p)
		if host == "" || tx.next.VIP(host).V4.IsValid() {
			continue
		}
		vip, err := tx.chooseVIP(host)
		if err != nil {
			return p, err
		}
		tx.setVIP(host, vip)
	}
	tx.shareVIPs()
	if p, err := tx.claimBlocks(paths); err != nil {
		return p, err
	}
	return tx.numberClusters()
}

// pathsWithHosts returns the objects whose hosts may have changed, in path order. A default global name
// contains the namespace of the group.
func (tx *txn) pathsWithHosts() (paths []intent.Path) {
	for _, c := range tx.Changes() {
		switch kind := c.Path.Kind(); {
		case kind == intent.KindService || kind == intent.KindExternalService:
			paths = append(paths, c.Path)
		case kind == intent.KindGroup && tx.base.Namespace(c.Path) != tx.next.Namespace(c.Path):
			for o := range tx.next.List(intent.KindService, c.Path) {
				paths = append(paths, o.Path)
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// vipHostAt is [state.State.HostWithVIP] for an object that may not exist.
func vipHostAt(st *state.State, p intent.Path) string {
	if o := st.Get(p); o != nil {
		return st.HostWithVIP(o)
	}
	return ""
}

// previousVIPs returns the addresses that the hosts of the changed objects had before the transaction.
func (tx *txn) previousVIPs() map[string]v1.VIP {
	vips := map[string]v1.VIP{}
	for _, p := range tx.pathsWithHosts() {
		if host := vipHostAt(tx.base, p); host != "" {
			vips[host] = tx.base.VIP(host)
		}
	}
	return vips
}

// shareVIPs marks the addresses of a new external service's host as allocated, even if another external service
// already uses them. A rollout then reserves the addresses, and keeps them if the other external service, which
// may be in another project, is deleted.
func (tx *txn) shareVIPs() {
	for _, c := range tx.Changes() {
		if c.New == nil || c.Path.Kind() != intent.KindExternalService {
			continue
		}
		if host := tx.next.HostWithVIP(c.New); host != "" && (c.Old == nil || tx.base.HostWithVIP(c.Old) != host) {
			tx.setVIP(host, tx.next.VIP(host))
		}
	}
}

// allocateWantedVIPs assigns new hosts the addresses that their intents had in another store, if those
// addresses are free.
func (tx *txn) allocateWantedVIPs() {
	for _, p := range slices.Sorted(maps.Keys(tx.wantedVIPs)) {
		host := vipHostAt(tx.next, p)
		vip := tx.wantedVIPs[p]
		if host == "" || tx.next.VIP(host).V4.IsValid() {
			continue
		}
		if _, isReserved := tx.reservedVIP(host); !isReserved && tx.next.IsFreeVIP(vip) {
			tx.setVIP(host, vip)
		}
	}
}

// setVIP stores the addresses of a host.
func (tx *txn) setVIP(host string, vip v1.VIP) {
	if tx.allocatedVIPs == nil {
		tx.allocatedVIPs = map[string]v1.VIP{}
	}
	tx.allocatedVIPs[host] = vip
	tx.SetVIP(host, vip)
}

// chooseVIP returns the addresses for a new host: the addresses reserved by a rollout, or else free addresses.
func (tx *txn) chooseVIP(host string) (v1.VIP, error) {
	if vip, isReserved := tx.reservedVIP(host); isReserved {
		return vip, nil
	}
	return tx.next.FreeVIP(host)
}

// reservedVIP returns the addresses that a rollout has reserved for host.
func (tx *txn) reservedVIP(host string) (vip v1.VIP, isReserved bool) {
	if vip, isReserved = tx.reservedVIPs[host]; isReserved {
		return vip, true
	}
	for _, o := range tx.base.ActiveRollouts() {
		if vip, isReserved = o.RolloutSpec().Hold.VIPs[host]; isReserved {
			break
		}
	}
	return vip, isReserved
}
