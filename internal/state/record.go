package state

import (
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/timeline"
)

// Record is one piece of a Set in a Raft snapshot or a backup. The order is: the
// header, the objects with parents before children, virtual addresses,
// acknowledgments, leases, idempotency keys, then the history with
// the oldest entry first and its gaps. If a restore is pending, its record follows,
// and then the records of the backup that have arrived.
//
// The json tags are part of the store's format. Package raftstore/archive writes the records
// to files, and restore.go decides which of them a restore uses.
type Record struct {
	Header         *Header                `json:"header,omitempty"`
	Object         *StoredObject          `json:"object,omitempty"`
	VIP            *StoredVIP             `json:"vip,omitempty"`
	Acknowledgment *intent.Acknowledgment `json:"confirmation,omitempty"`
	Command        *AppliedCommand        `json:"command,omitempty"`
	HistoryEntry   *StoredHistoryEntry    `json:"edit,omitempty"`
	HistoryGap     *HistoryGap            `json:"historyGap,omitempty"`
	PendingRestore *PendingRestore        `json:"incoming,omitempty"`
	Lease          *intent.Lease          `json:"lease,omitempty"`
}

// Header has the fields of a Set that belong to no object.
type Header struct {
	Format   intent.Format   `json:"format"`
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	Settings intent.Settings `json:"settings"`
	NextVIP  uint32          `json:"nextVip"`
	StoreID  string          `json:"storeId,omitempty"`

	HistoryHorizon intent.Revision `json:"historyHorizon,omitempty"`

	Timeline           *timeline.Timeline `json:"timeline,omitempty"`
	RetiredAuthorities []string           `json:"retiredAuthorities,omitempty"`
}

// StoredObject is an object with its path.
type StoredObject struct {
	Path intent.Path    `json:"path"`
	Body *intent.Object `json:"body"`
}

// UnmarshalCBOR decodes the body according to the path.
func (o *StoredObject) UnmarshalCBOR(data []byte) error {
	type plain StoredObject
	aux := struct {
		*plain
		Body cbor.RawMessage `json:"body"`
	}{plain: (*plain)(o)}
	err := intent.CBORDecoding.Unmarshal(data, &aux)
	if err == nil {
		o.Body, err = intent.DecodeObjectWith(o.Path, aux.Body, intent.CBORDecoding.Unmarshal)
	}
	return err
}

// StoredVIP is a global host with its virtual addresses.
type StoredVIP struct {
	Host string `json:"host"`
	intent.VIP
}

// AppliedCommand is the store's record of a command with an idempotency
// key.
type AppliedCommand struct {
	ID       string          `json:"id"`
	Tenant   intent.Path     `json:"tenant,omitempty"`
	Digest   string          `json:"digest"`
	Revision intent.Revision `json:"revision"`
	Effects  string          `json:"effects,omitempty"` // the first letter of the effect of each operation
}

// StoredHistoryEntry is an entry with the fields that the REST API does not show.
type StoredHistoryEntry struct {
	HistoryEntry
	Nth         int           `json:"nth,omitempty"`
	Before      *StoredObject `json:"before,omitempty"`
	SideEffects *SideEffects  `json:"sideEffects,omitempty"`
}

// Records yields the whole Set, for [FromRecords] to read. The order is the
// same on every node.
//
//go:noinline
func (s *Set) Records() iter.Seq[Record] {
	return func(yield func(Record) bool) {
		header := &Header{Format: s.format, Revision: s.revision, At: s.at, Settings: s.settings, NextVIP: s.nextVIP, StoreID: s.storeID}
		header.RetiredAuthorities = s.retiredAuthorities
		if s.timeline.ID != "" {
			header.Timeline = &s.timeline
		}
		header.HistoryHorizon = s.history.horizon
		if !yield(Record{Header: header}) {
			return
		}
		for _, k := range intent.AllKinds {
			for o := range s.List(k, "") {
				if !yield(Record{Object: &StoredObject{o.Path, o}}) {
					return
				}
			}
		}
		for host, vip := range open(s.vips).Scan {
			if !yield(Record{VIP: &StoredVIP{host, vip}}) {
				return
			}
		}
		for _, a := range open(s.acknowledged).Scan {
			if !yield(Record{Acknowledgment: &a}) {
				return
			}
		}
		for l := range s.Leases() {
			if !yield(Record{Lease: &l}) {
				return
			}
		}
		for c := range s.scanApplied {
			if !yield(Record{Command: &c}) {
				return
			}
		}
		if s.yieldHistory(yield) && s.pendingRestore != nil && yield(Record{PendingRestore: s.pendingRestore}) {
			s.pendingRestore.set.Records()(yield)
		}
	}
}

// yieldHistory yields the history with its gaps, and reports whether yield wants more.
func (s *Set) yieldHistory(yield func(Record) bool) bool {
	for _, e := range s.oldestFirst() {
		stored := StoredHistoryEntry{HistoryEntry: *e, Nth: e.Nth, SideEffects: e.sideEffects}
		if e.Before != nil {
			stored.Before = &StoredObject{e.Path, e.Before}
		}
		if !yield(Record{HistoryEntry: &stored}) {
			return false
		}
	}
	for cluster, r := range open(s.gaps).Scan {
		if !yield(Record{HistoryGap: &HistoryGap{cluster, r}}) {
			return false
		}
	}
	return true
}

// WithoutPendingRestore returns s without the parts of an unfinished restore.
// A backup contains this Set.
func (s *Set) WithoutPendingRestore() *Set {
	next := *s
	next.pendingRestore = nil
	return &next
}

// FromRecords builds a Set from the records of [Set.Records].
func FromRecords(records iter.Seq2[Record, error]) (*Set, error) {
	s := NewSet()
	into, headed := s, false
	for r, err := range records {
		if err != nil {
			return nil, err
		}
		switch {
		case r.Header != nil:
			headed = true
		case !headed:
			return nil, fmt.Errorf("read stored set: its header is missing")
		case r.PendingRestore != nil:
			in := *r.PendingRestore
			in.set = NewSet()
			in.set.copying = s.copying
			s.pendingRestore, into = &in, in.set
			continue
		}
		if err := into.add(r); err != nil {
			return nil, fmt.Errorf("read stored set: %w", err)
		}
	}
	if !headed {
		return nil, fmt.Errorf("read stored set: it is empty")
	}
	return s, nil
}

// add adds one record to a Set that is being built.
func (s *Set) add(r Record) error {
	switch {
	case r.Header != nil:
		s.format, s.history.horizon = r.Header.Format, r.Header.HistoryHorizon
		s.revision, s.at = r.Header.Revision, r.Header.At
		s.settings, s.nextVIP, s.storeID = r.Header.Settings, r.Header.NextVIP, r.Header.StoreID
		s.retiredAuthorities = r.Header.RetiredAuthorities
		if r.Header.Timeline != nil {
			s.timeline = *r.Header.Timeline
		}
	case r.Object != nil:
		s.load(r.Object.Body)
	case r.VIP != nil:
		open(s.vips).Load(r.VIP.Host, r.VIP.VIP)
		for _, key := range vipKeys(r.VIP.VIP, r.VIP.Host) {
			open(s.index).Set(key, intent.Path(r.VIP.Host))
		}
	case r.Acknowledgment != nil:
		open(s.acknowledged).Set(acknowledgmentKey(r.Acknowledgment.Cluster, r.Acknowledgment.Type), *r.Acknowledgment)
	case r.Command != nil:
		s.addApplied(*r.Command)
	case r.Lease != nil:
		open(s.leases).Set(r.Lease.Name, *r.Lease)
	case r.HistoryEntry != nil:
		s.loadHistoryEntry(r.HistoryEntry)
	case r.HistoryGap != nil:
		open(s.gaps).Set(r.HistoryGap.Cluster, r.HistoryGap.Revision)
	default:
		return errors.New("a record of unknown content: a newer release wrote it")
	}
	return nil
}

func (s *Set) load(o *intent.Object) {
	if o.Kind() == intent.KindCluster {
		s.selections = &selections{}
	}
	open(s.tree(o.Kind())).Load(o.Path, o) // Load is fast because records are in path order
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

// DecodeRecords decodes a block of records.
func DecodeRecords(block []byte) ([]Record, error) {
	var records []Record
	for len(block) > 0 {
		var r Record
		var err error
		if block, err = intent.CBORDecoding.UnmarshalFirst(block, &r); err != nil {
			return nil, fmt.Errorf("decode record: %w", err)
		}
		records = append(records, r)
	}
	return records, nil
}

func (s *Set) loadHistoryEntry(r *StoredHistoryEntry) {
	e := r.HistoryEntry
	e.Nth, e.sideEffects = r.Nth, r.SideEffects
	if r.Before != nil {
		e.Before = r.Before.Body
	}
	s.history.append(e)
}
