package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/meshwright/meshwright/api/intent"
)

// ErrStale means that an outcome was not applied, because its precondition no longer holds.
var ErrStale = errors.New("another write has changed the state on which this write depends")

// Outcome is one entry of the replicated log: the effect of a write that has been decided. The zero value
// changes nothing. The json tags are part of the store's format.
type Outcome struct {
	Precondition

	// Writes contains the keys that the outcome changes. Later outcomes' preconditions are checked against
	// these keys.
	Writes Keys `json:"writes,omitempty"`

	// Revision and At are provisional: [State.Apply] replaces them in the objects if other outcomes commit first.
	// Revision is 0 if the outcome creates no revision.
	Revision intent.Revision `json:"revision,omitempty"`
	At       time.Time       `json:"at"`
	By       string          `json:"by,omitempty"`      // the author, for the history
	Message  string          `json:"message,omitempty"` // the author's description of the write, for the history

	Objects []StoredObject `json:"objects,omitempty"` // an object without a body is deleted
	VIPs    []StoredVIP    `json:"vips,omitempty"`    // a zero VIP releases the host's addresses

	Offsets []InstanceOffset `json:"instanceOffsets,omitempty"`

	ResetClusters []intent.Path              `json:"resetClusters,omitempty"` // clusters whose status is deleted
	Tombstones    []Tombstone                `json:"tombstones,omitempty"`
	Registration  *intent.RegistrationStatus `json:"registration,omitempty"`
	Statuses      []intent.ClusterStatus     `json:"statuses,omitempty"`

	RetiredCAs *[]string        `json:"retiredCas,omitempty"`
	Lease      *LeaseChange     `json:"lease,omitempty"`
	Receipt    *Receipt         `json:"receipt,omitempty"`
	SetApply   *SetApply        `json:"setApply,omitempty"`
	Settings   *intent.Settings `json:"settings,omitempty"`
	Fork       *Fork            `json:"fork,omitempty"`

	// Revoked lists, by apply set, the clients and documents from which a write outside the set takes access away.
	Revoked map[string][]Revocation `json:"revoked,omitempty"`
	// Readmitted lists the deleted clients that the write brings back. See [Revocation.IsDeletedClient].
	Readmitted []Revocation `json:"readmitted,omitempty"`

	Reservation *Reservation `json:"reservation,omitempty"`

	// The store proposes these fields itself.
	StoreID        string        `json:"storeId,omitempty"` // applies only if the store has no ID yet
	Format         intent.Format `json:"format,omitempty"`  // raises the store's format
	Chunk          *Chunk        `json:"chunk,omitempty"`
	RequestsDigest bool          `json:"requestsDigest,omitempty"` // each member computes its [State.Digest] at this entry

	// TraceParent is the W3C trace context of the write, or "" if the trace is not sampled.
	TraceParent string `json:"traceparent,omitempty"`
}

// isEmpty reports whether the outcome of a write changes nothing.
func (o *Outcome) isEmpty() bool {
	return len(o.Writes) == 0 && len(o.Statuses) == 0 && o.Lease == nil
}

// compressedMark precedes a compressed outcome. No CBOR value begins with this byte.
const compressedMark = 0xff

// maxOutcomeBytes limits the size of a compressed outcome after decompression.
const maxOutcomeBytes = 256 << 20

// Encode returns the outcome as a log entry for a store at a format: one byte for the format, followed by CBOR.
// The reports of several clusters are compressed together with S2, because similar clusters report nearly the same.
// It can fail like [Outcome.CheckFields].
func (o *Outcome) Encode(f intent.Format) ([]byte, error) {
	if err := o.CheckFields(f); err != nil {
		return nil, err
	}
	data, err := intent.CBOREncoding.Marshal(o)
	if err != nil {
		return nil, fmt.Errorf("encode outcome: %w", err)
	}
	// An upgrade is itself encoded in the new format, so that a member that can't read that format stops at
	// this entry.
	header := []byte{byte(max(f, o.Format))}
	if len(o.Statuses) > 1 && len(data) <= maxOutcomeBytes {
		header = append(header, compressedMark)
		data = s2.Encode(nil, data)
	}
	return append(header, data...), nil
}

// EntryFormat returns the format of an encoded outcome, or 0 if entry is empty.
func EntryFormat(entry []byte) intent.Format {
	if len(entry) == 0 {
		return 0
	}
	return intent.Format(entry[0])
}

// DecodeOutcome decodes a log entry of any format that [CheckFormat] accepts. An unknown field is an error, because a
// node that ignored it would diverge.
func DecodeOutcome(entry []byte, newest intent.Format) (*Outcome, error) {
	format := EntryFormat(entry)
	if err := CheckFormat(format, newest); err != nil {
		return nil, err
	}
	data, err := decompress(entry[1:])
	if err != nil {
		return nil, fmt.Errorf("decompress outcome: %w", err)
	}

	o := &Outcome{}
	if format == Format4 {
		o, err = decodeOutcome4(data)
	} else {
		err = intent.CBORDecoding.Unmarshal(data, o)
	}
	if err != nil {
		return nil, fmt.Errorf("decode outcome: %w", mismatchError(format, err))
	}
	return o, nil
}

// decompress returns the CBOR of an outcome, whether or not data is compressed.
func decompress(data []byte) ([]byte, error) {
	block, isCompressed := bytes.CutPrefix(data, []byte{compressedMark})
	if !isCompressed {
		return data, nil
	}
	if size, err := s2.DecodedLen(block); err != nil || size > maxOutcomeBytes {
		return nil, cmp.Or(err, s2.ErrTooLarge)
	}
	return s2.Decode(nil, block)
}

// Result describes an applied outcome.
type Result struct {
	Revision intent.Revision // the State's revision after the outcome
	Lease    *intent.Lease   // the lease that was granted or renewed

	Changes   []Change // see [Txn.Changes]
	Documents []Change // see [Txn.DocumentChanges]
}

// Apply returns the State after an outcome. appendedAt is the time at which the leader appended the outcome to the
// log. The result depends only on the arguments. The caller must not modify the outcome afterwards.
//
// If the error is [ErrStale], or an [intent.Error] about a lease, no part of the outcome was applied. After any
// other error the node must stop.
func (s *State) Apply(o *Outcome, appendedAt time.Time) (*State, Result, error) {
	unchanged := Result{Revision: s.revision}
	switch {
	case o.Chunk != nil:
		return s.applyChunk(*o.Chunk, appendedAt)
	case !s.meets(o.Precondition):
		return s, unchanged, ErrStale
	case o.isEmpty():
		return s.withIdentity(o.StoreID, o.Format).withReservation(o.Reservation, appendedAt), unchanged, nil
	}

	at := o.At
	if at.After(appendedAt) || o.Lease != nil { // lease expiry always uses the leader's clock
		at = appendedAt
	}
	tx := begin(s, at)
	if o.Revision != 0 {
		tx.next.revision = max(s.revision+1, o.Revision)
	}
	lease, err := tx.applyLease(o.Lease)
	if err != nil {
		return s, unchanged, err
	}
	result, err := tx.apply(o)
	if err != nil {
		return s, unchanged, err
	}
	if len(tx.copied) == 0 { // all reports were outdated
		return s, unchanged, nil
	}
	tx.next.reservations = s.reservations.after(o.Reservation, appendedAt)
	tx.next.staged = s.staged.after(missedWrite{o, ChangedPaths(tx.written)})
	result.Revision = tx.next.revision
	result.Lease = lease
	return tx.next, result, nil
}

// apply writes everything in an outcome except its lease, and returns the changes.
func (tx *Txn) apply(o *Outcome) (Result, error) {
	for _, stored := range o.Objects {
		stamped := tx.stamp(stored.Body, o)
		isActiveRollout := stored.Path.Kind() == intent.KindRollout && IsActiveRollout(stamped)
		lacksHold := isActiveRollout && stamped.RolloutSpec().Hold == nil
		if stored.Path.Kind() == "" || stored.Path.IsEntry() || lacksHold {
			return Result{}, fmt.Errorf("the log entry contains an object at %q that has an invalid kind, or is an active rollout without its held versions",
				stored.Path)
		}
		if err := tx.replaceDocument(stored.Path, stamped); err != nil {
			return Result{}, err
		}
	}
	for _, v := range o.VIPs {
		tx.SetVIP(v.Host, v.VIP)
	}
	for _, offset := range o.Offsets {
		tx.setOffset(offset)
	}
	for _, cluster := range o.ResetClusters {
		tx.resetStatus(cluster)
	}
	for _, t := range o.Tombstones {
		tx.PutTombstone(t)
	}
	for _, update := range o.Statuses {
		tx.updateStatus(update)
	}
	if o.Registration != nil {
		tx.PutRegistration(o.Registration)
	}
	if o.RetiredCAs != nil {
		tx.next.retiredCAs = *o.RetiredCAs
	}
	if o.Settings != nil {
		tx.applySettings(*o.Settings)
	}

	result := Result{Changes: tx.Changes(), Documents: tx.DocumentChanges()}
	tx.recordUsage()
	tx.recordHistory(o, result)
	tx.recordApplySets(o, result.Documents)
	if o.Fork != nil {
		if err := tx.applyFork(o.Fork); err != nil {
			return Result{}, err
		}
	}
	if o.Receipt != nil {
		tx.applyReceipt(*o.Receipt)
	}
	if len(o.Writes) > 0 {
		writable(tx, &tx.next.recent.bySequence)
		tx.next.recent.append(o.Writes)
	}
	tx.next.dropExpiredChunks(tx.next.at)
	return result, nil
}

// stamp returns a copy of decided with the commit's revision and time. It returns nil if decided is nil.
func (tx *Txn) stamp(decided *intent.Object, o *Outcome) *intent.Object {
	if decided == nil {
		return nil
	}
	stamped := *decided
	old := tx.base.Stored(decided.Path)
	m := &stamped.Metadata
	m.ResourceVersion = tx.next.revision.String()
	m.UpdatedAt = tx.next.at
	if old == nil && m.CreatedAt.Equal(o.At) {
		m.CreatedAt = tx.next.at
	}

	if spec, ok := decided.Spec.(*intent.RolloutSpec); ok {
		r := *spec
		r.Progress = r.Progress.Committed(uint64(o.Revision), uint64(tx.next.revision), tx.next.at)
		if IsActiveRollout(decided) && r.Hold == nil && old != nil { // see withoutKnownHold
			known := old.RolloutSpec()
			r.Changes = known.Changes
			r.Hold = known.Hold
		}
		stamped.Spec = &r
	}
	return &stamped
}
