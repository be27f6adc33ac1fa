// Package logstoretest provides a log store whose writes can fail or stall.
package logstoretest

import "github.com/hashicorp/raft"

// Store duplicates logstore.Store, to avoid an import cycle with that package's tests.
type Store interface {
	raft.LogStore
	raft.StableStore
}

// WithFaults returns a store that calls fault before each write. An error fails the write.
func WithFaults(store Store, fault func() error) Store { return faulty{store, fault} }

type faulty struct {
	Store
	fault func() error
}

func (f faulty) write(write func() error) error {
	if err := f.fault(); err != nil {
		return err
	}
	return write()
}

func (f faulty) StoreLogs(logs []*raft.Log) error {
	return f.write(func() error { return f.Store.StoreLogs(logs) })
}

func (f faulty) DeleteRange(lo, hi uint64) error {
	return f.write(func() error { return f.Store.DeleteRange(lo, hi) })
}

func (f faulty) Set(key, value []byte) error {
	return f.write(func() error { return f.Store.Set(key, value) })
}

func (f faulty) SetUint64(key []byte, value uint64) error {
	return f.write(func() error { return f.Store.SetUint64(key, value) })
}
