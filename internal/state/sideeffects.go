package state

// SideEffects holds a command's changes to anything other than objects, so that [State.AsOf] can undo the
// command.
type SideEffects struct {
	ReleasedVIPs []StoredVIP `json:"releasedVips,omitempty"`

	ReleasedOffsets []InstanceOffset `json:"releasedOffsets,omitempty"`
}

// size returns the estimated number of bytes that the side effects add to the history.
func (e SideEffects) size() int {
	const releasedVIPBytes = 256
	return releasedVIPBytes * (len(e.ReleasedVIPs) + len(e.ReleasedOffsets))
}

func (tx *Txn) undoSideEffects(e SideEffects) {
	for _, v := range e.ReleasedVIPs {
		writable(tx, &tx.next.vips).Set(v.Host, v.VIP)
	}
	for _, o := range e.ReleasedOffsets {
		writable(tx, &tx.next.offsets).Set(o.Owner, o.Offset)
	}
}
