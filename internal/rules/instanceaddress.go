package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// claimBlocks gives a block of addresses to each service at paths that needs one. On error, it also returns that service's path.
// See [state.State.InstanceAddress].
func (tx *txn) claimBlocks(paths []intent.Path) (intent.Path, error) {
	for _, p := range paths {
		service := tx.next.Get(p)
		if service == nil || p.Kind() != intent.KindService || !needsBlock(tx.next, service) {
			continue
		}
		settings := tx.next.Settings()
		if settings.VIPv4.Overlaps(state.InstanceAddressesV4) || settings.VIPv6.Overlaps(state.InstanceAddressesV6) {
			return p, intent.Errorf(intent.Conflict,
				"perClusterNames needs the ranges %s and %s for TCP and TLS ports, but this store's virtual addresses are in %s and %s: remove those ports, or use a store with other ranges",
				state.InstanceAddressesV4, state.InstanceAddressesV6, settings.VIPv4, settings.VIPv6)
		}
		if host := tx.next.Host(service); !tx.ClaimBlock(host) && !tx.reuseBlock(host) {
			return p, intent.Errorf(intent.Conflict,
				"at most %d services can have perClusterNames and a TCP or TLS port: delete one, and wait until no rollout is active",
				state.MaxBlocks)
		}
	}
	return "", nil
}

// reuseBlock gives host a block that no service needs any longer, unless a rollout may hold that service.
func (tx *txn) reuseBlock(host string) bool {
	if len(tx.base.ActiveRollouts()) > 0 {
		return false
	}
	for owner := range tx.next.BlockOwners() {
		if !isBlockUsed(tx.base, owner) && !isBlockUsed(tx.next, owner) { // this write may start a rollout
			tx.MoveBlock(owner, host)
			return true
		}
	}
	return false
}

func needsBlock(st *state.State, service *intent.Object) bool {
	return intent.MergeServiceSpecs(topology.IntentsOfService(st, service)).NeedsInstanceAddresses()
}

func isBlockUsed(st *state.State, host string) bool {
	for service := range st.ObjectsAt(st.Lookup(state.ByHost, host)) {
		if needsBlock(st, service) {
			return true
		}
	}
	return false
}

// usedBlocks returns the number of blocks that services need. Like [state.State.TakenVIPs], it stays out of the read set.
func usedBlocks(st *state.State) (used int) {
	st = st.Untracked()
	if !st.HasInstanceOffsets() {
		return 0
	}
	for host := range st.BlockOwners() {
		if isBlockUsed(st, host) {
			used++
		}
	}
	return used
}

// numberClusters numbers all clusters when the first block is claimed, and new clusters from then on. On error, it also returns the
// cluster's path.
func (tx *txn) numberClusters() (intent.Path, error) {
	var clusters []*intent.Object
	switch {
	case tx.base.HasInstanceOffsets():
		for _, c := range tx.Changes() {
			if createsCluster(c) {
				clusters = append(clusters, c.New)
			}
		}
	case tx.next.HasInstanceOffsets():
		clusters = slices.Collect(tx.next.List(intent.KindCluster, ""))
	}

	for _, cluster := range clusters {
		if !tx.NumberCluster(cluster.Path) {
			return cluster.Path, intent.Errorf(intent.Conflict,
				"cluster %s can't have per-cluster names for TCP, because the hub has numbered %d cluster names: reuse the name of a deleted cluster",
				cluster.Path.ShortClusterName(), state.MaxClusterNumbers)
		}
	}
	return "", nil
}

func createsCluster(c state.Change) bool {
	return c.Path.Kind() == intent.KindCluster && c.Old == nil && c.New != nil
}

// adoptInstanceAddresses gives the restored services and clusters the blocks and numbers of the backup, or else new ones.
func (r restorer) adoptInstanceAddresses() {
	r.AdoptOffsets(r.backup)
	for _, p := range r.pathsWithHosts() {
		_, _ = r.claimBlocks([]intent.Path{p}) // a restore must not fail, and the callers' clusters report a name without an address
	}
	_, _ = r.numberClusters()
}
