package state

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/timeline"
)

// Record is one piece of a State in a Raft snapshot or a backup. The order is: the
// header, the objects with parents before children, virtual addresses,
// the status of clusters, leases, apply sets, receipts, the history with the oldest entry first, and
// finally the data for writes in progress.
//
// The json tags are part of the store's format. Package raftstore/archive writes the records to files.
type Record struct {
	Header       *Header                    `json:"header,omitempty"`
	Object       *ObjectRecord              `json:"object,omitempty"`
	VIP          *StoredVIP                 `json:"vip,omitempty"`
	Offset       *InstanceOffset            `json:"instanceOffset,omitempty"`
	Status       *intent.ClusterStatus      `json:"status,omitempty"`
	Receipt      *Receipt                   `json:"receipt,omitempty"`
	Tombstone    *Tombstone                 `json:"tombstone,omitempty"`
	Registration *intent.RegistrationStatus `json:"registration,omitempty"`
	HistoryEntry *StoredHistoryEntry        `json:"edit,omitempty"`
	HistoryGap   *HistoryGap                `json:"historyGap,omitempty"`
	Chunk        *Chunk                     `json:"chunk,omitempty"`
	Writes       Keys                       `json:"writes,omitempty"` // write set of a recent outcome
	Lease        *intent.Lease              `json:"lease,omitempty"`
	ApplySet     *ApplySet                  `json:"applySet,omitempty"`
}

// Header holds the fields of a State that belong to no object.
type Header struct {
	Format   intent.Format   `json:"format"`
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	Settings intent.Settings `json:"settings"`
	Sequence uint64          `json:"sequence,omitempty"` // sequence number of the write set that precedes the first one in the records
	StoreID  string          `json:"storeId,omitempty"`

	HistoryHorizon intent.Revision `json:"historyHorizon,omitempty"`

	Timeline   *timeline.Timeline `json:"timeline,omitempty"`
	RetiredCAs []string           `json:"retiredCas,omitempty"`
}

// StoredObject is an object other than an entry, with its path.
type StoredObject struct {
	Path intent.Path
	Body *intent.Object
}

// An ObjectRecord is an object in a [Record]. Decoding a service expands its document, so the record keeps the entries for
// [FromRecords]. A [StoredObject] drops them, because the history and outcomes would only retain them.
type ObjectRecord struct {
	StoredObject
	isDecoded bool
	entries   []*intent.Object // valid if isDecoded
}

// UnmarshalCBOR decodes the object and its entries.
func (r *ObjectRecord) UnmarshalCBOR(data []byte) (err error) {
	r.isDecoded = true
	r.entries, err = r.decode(data)
	return err
}

// encodedObject is the store's format for a [StoredObject]. The spec of a service is its [intent.Object.Document].
type encodedObject[Spec any] struct {
	Path     intent.Path      `json:"path"`
	Metadata *intent.Metadata `json:"metadata,omitempty"` // nil if there is no body
	Spec     Spec             `json:"spec,omitempty"`
}

// MarshalCBOR encodes the object in the store's format.
func (o StoredObject) MarshalCBOR() ([]byte, error) {
	encoded := encodedObject[any]{Path: o.Path}
	if o.Body != nil {
		encoded.Metadata = &o.Body.Metadata
		encoded.Spec = o.Body.Spec
		if o.Path.Kind() == intent.KindService {
			encoded.Spec = o.Body.Document
		}
	}
	return intent.CBOREncoding.Marshal(encoded)
}

// UnmarshalCBOR decodes the object, using its path to determine the type of its spec.
func (o *StoredObject) UnmarshalCBOR(data []byte) error {
	_, err := o.decode(data)
	return err
}

// decode sets o from data, and returns the entries if o is a service.
func (o *StoredObject) decode(data []byte) (entries []*intent.Object, err error) {
	var encoded encodedObject[cbor.RawMessage]
	err = intent.CBORDecoding.Unmarshal(data, &encoded)
	o.Path = encoded.Path
	if err != nil || encoded.Metadata == nil {
		return nil, err
	}

	o.Body = &intent.Object{Path: o.Path, Metadata: *encoded.Metadata, Spec: intent.NewSpec(o.Path.Kind())}
	switch o.Path.Kind() {
	case "":
		return nil, fmt.Errorf("%q is not an object path", field.Clip(string(o.Path)))
	case intent.KindService:
		o.Body.Document = encoded.Spec
		o.Body.Spec, entries, err = document.Expand(o.Body)
		return entries, err
	}
	if err := intent.CBORDecoding.Unmarshal(encoded.Spec, o.Body.Spec); err != nil {
		return nil, fmt.Errorf("decode %s %s: %w", o.Path.Kind(), o.Path, err)
	}
	return nil, nil
}

// StoredVIP is a global host with its virtual addresses.
type StoredVIP struct {
	Host string `json:"host"`
	v1.VIP
}

// StoredHistoryEntry is a history entry, including the fields that the REST API does not show.
type StoredHistoryEntry struct {
	HistoryEntry
	Nth         int           `json:"nth,omitempty"`
	Before      *StoredObject `json:"before,omitempty"`
	SideEffects SideEffects   `json:"sideEffects,omitzero"`

	hash4 string // see [State.rehashDrift]
}

// Records yields the whole State, for [FromRecords] to read. The order is the
// same on every node.
//
//go:noinline // see tree.go
func (s *State) Records() iter.Seq[Record] {
	return func(yield func(Record) bool) {
		header := &Header{Format: s.format, Revision: s.revision, At: s.at, Settings: s.settings, StoreID: s.storeID}
		header.RetiredCAs = s.retiredCAs
		if s.timeline.ID != "" {
			header.Timeline = &s.timeline
		}
		header.Sequence = s.recent.sequence - uint64(open(s.recent.bySequence).Len())
		header.HistoryHorizon = s.history.horizon
		if !yield(Record{Header: header}) {
			return
		}
		for _, k := range slices.DeleteFunc(slices.Clone(intent.AllKinds), intent.Kind.IsEntry) {
			for o := range s.ListStored(k, "") {
				if !yield(Record{Object: &ObjectRecord{StoredObject: StoredObject{o.Path, o}}}) {
					return
				}
			}
		}

		registrationRecord := func(_ intent.Path, c *intent.RegistrationStatus) Record { return Record{Registration: c} }
		_ = yieldTree(s.vips, yield, func(host string, vip v1.VIP) Record { return Record{VIP: &StoredVIP{host, vip}} }) &&
			yieldTree(s.offsets, yield, func(owner string, n uint32) Record { return Record{Offset: &InstanceOffset{owner, n}} }) &&
			yieldTree(s.statuses, yield, func(_ intent.Path, c intent.ClusterStatus) Record { return Record{Status: &c} }) &&
			yieldTree(s.registrations, yield, registrationRecord) &&
			yieldTree(s.tombstones, yield, func(_ intent.Path, t Tombstone) Record { return Record{Tombstone: &t} }) &&
			yieldTree(s.leases, yield, func(_ string, l intent.Lease) Record { return Record{Lease: &l} }) &&
			yieldTree(s.applySets, yield, func(_ string, set *ApplySet) Record { return Record{ApplySet: set} }) &&
			yieldTree(s.bySeq, yield, s.receiptRecord) &&
			s.yieldHistory(yield) &&
			yieldTree(s.recent.bySequence, yield, func(_ uint64, keys Keys) Record { return Record{Writes: keys} }) &&
			!slices.ContainsFunc(s.chunks, func(c Chunk) bool { return !yield(Record{Chunk: &c}) })
	}
}

// yieldTree yields a record for each entry of a tree, and reports whether yield wants more.
func yieldTree[K cmp.Ordered, V any](t tree[K, V], yield func(Record) bool, record func(K, V) Record) bool {
	for key, value := range open(t).Scan {
		if !yield(record(key, value)) {
			return false
		}
	}
	return true
}

func (s *State) receiptRecord(_, id string) Record {
	r, _ := get(s.byID, id)
	return Record{Receipt: &r.Receipt}
}

// Digest returns a SHA-256 hash of all records, in hexadecimal. Members that have applied the same log entries have
// the same digest. It takes about as long as writing a snapshot.
func (s *State) Digest(ctx context.Context) (string, error) {
	hash := sha256.New()
	encoder := intent.CBOREncoding.NewEncoder(hash)
	for r := range s.Records() {
		if err := ctx.Err(); err != nil {
			return "", fmt.Errorf("digest the state: %w", err)
		}
		if err := encoder.Encode(r); err != nil {
			return "", fmt.Errorf("digest the state: %w", err)
		}
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}

// yieldHistory yields the history with its gaps, and reports whether yield wants more.
func (s *State) yieldHistory(yield func(Record) bool) bool {
	for _, e := range slices.Backward(slices.Collect(s.History())) {
		stored := StoredHistoryEntry{HistoryEntry: *e, Nth: e.Nth, SideEffects: e.sideEffects}
		if e.Before != nil {
			stored.Before = &StoredObject{e.Path, e.Before}
		}
		if !yield(Record{HistoryEntry: &stored}) {
			return false
		}
	}
	return yieldTree(s.gaps, yield, func(cluster intent.Path, r intent.Revision) Record {
		return Record{HistoryGap: &HistoryGap{cluster, r}}
	})
}

// ForBackup returns s without the data that only writes in progress need.
//
//go:noinline // see tree.go
func (s *State) ForBackup() *State {
	next := *s
	next.chunks = nil
	next.recent = recentWrites{sequence: s.recent.sequence, bySequence: newTree[uint64, Keys](treeDegree)}
	return &next
}

// FromRecords builds a State from the records of [State.Records].
func FromRecords(records iter.Seq2[Record, error]) (*State, error) {
	s := New()
	headed := false
	for r, err := range records {
		if err != nil {
			return nil, err
		}
		switch {
		case r.Header != nil:
			headed = true
		case !headed:
			return nil, fmt.Errorf("read stored state: its header is missing")
		}
		if err := s.add(r); err != nil {
			return nil, fmt.Errorf("read stored state: %w", err)
		}
	}
	if !headed {
		return nil, fmt.Errorf("read stored state: no records found")
	}
	return s, nil
}

// add adds one record to a State that is being built.
func (s *State) add(r Record) error {
	switch {
	case r.Header != nil:
		s.format = r.Header.Format
		s.history.horizon = r.Header.HistoryHorizon
		s.revision = r.Header.Revision
		s.at = r.Header.At
		s.settings = r.Header.Settings
		s.recent.sequence = r.Header.Sequence
		s.storeID = r.Header.StoreID
		s.retiredCAs = r.Header.RetiredCAs
		if r.Header.Timeline != nil {
			s.timeline = *r.Header.Timeline
		}
	case r.Object != nil && r.Object.Body != nil:
		return s.loadDocument(r.Object)
	case r.VIP != nil:
		open(s.vips).Load(r.VIP.Host, r.VIP.VIP)
		for _, key := range vipKeys(r.VIP.VIP, r.VIP.Host) {
			open(s.index).Set(key, intent.Path(r.VIP.Host))
		}
	case r.Offset != nil:
		open(s.offsets).Load(r.Offset.Owner, r.Offset.Offset)
		open(s.offsetOwners).Set(uint64(r.Offset.Offset), r.Offset.Owner)
	case r.Status != nil:
		open(s.statuses).Set(r.Status.Cluster, *r.Status)
	case r.Tombstone != nil:
		open(s.tombstones).Set(r.Tombstone.Cluster, *r.Tombstone)
	case r.Registration != nil:
		open(s.registrations).Set(r.Registration.Cluster, r.Registration)
	case r.Writes != nil:
		s.recent.append(r.Writes)
	case r.Chunk != nil:
		s.chunks = append(s.chunks, *r.Chunk)
	case r.Receipt != nil:
		s.addReceipt(*r.Receipt)
	case r.Lease != nil:
		open(s.leases).Set(r.Lease.Name, *r.Lease)
	case r.ApplySet != nil:
		open(s.applySets).Set(applySetKey(r.ApplySet.Name, r.ApplySet.Project), r.ApplySet)
	case r.HistoryEntry != nil:
		s.loadHistoryEntry(r.HistoryEntry)
	case r.HistoryGap != nil:
		open(s.gaps).Set(r.HistoryGap.Cluster, r.HistoryGap.Revision)
	default:
		return errors.New("unknown record type: the data was written by a newer release")
	}
	return nil
}

func (s *State) loadDocument(r *ObjectRecord) (err error) {
	s.load(r.Body)
	entries := r.entries
	if !r.isDecoded && r.Body.Kind() == intent.KindService {
		_, entries, err = document.Expand(r.Body)
	}
	for _, entry := range entries {
		s.load(entry)
	}
	return err
}

func (s *State) load(o *intent.Object) {
	if o.Kind() == intent.KindCluster {
		s.selections = &selections{}
	}
	open(s.tree(o.Kind())).Load(o.Path, o) // Load is fast for objects in path order
	visitUsage(o.Path, o, s.addUsage)
	for _, key := range s.keysOf(o) {
		open(s.index).Set(key, o.Path)
	}
}

// Append appends the encoded record to a block of records.
func (r Record) Append(block []byte) ([]byte, error) {
	data, err := intent.CBOREncoding.Marshal(r)
	if err != nil {
		return block, fmt.Errorf("encode record: %w", err)
	}
	return append(block, data...), nil
}

// DecodeRecords decodes a block of records in a format that [CheckFormat] accepts.
func DecodeRecords(block []byte, format intent.Format) ([]Record, error) {
	var records []Record
	for len(block) > 0 {
		var r Record
		var err error
		if format == Format4 {
			r, block, err = decodeRecord4(block)
		} else {
			block, err = intent.CBORDecoding.UnmarshalFirst(block, &r)
		}
		if err != nil {
			return nil, fmt.Errorf("decode record: %w", mismatchError(format, err))
		}
		records = append(records, r)
	}
	return records, nil
}

func (s *State) loadHistoryEntry(r *StoredHistoryEntry) {
	e := r.HistoryEntry
	e.Nth = r.Nth
	e.sideEffects = r.SideEffects
	if r.Before != nil {
		e.Before = r.Before.Body
	}
	s.history.append(e)
	s.rehashDrift(r)
}
