package logstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
)

// sumFileName is the sum file in the data directory.
const sumFileName = FileName + ".sum"

// A sumFile records which entries the log must contain, as the sum of their checksums. Bolt has no checksums for
// the pointers between its pages. A damaged pointer can lead to an earlier version of a page, whose entries are
// all valid, and only the sum reveals that they are not the current entries.
//
// The file is written before each transaction, and describes the log both before and after that transaction, so
// it is correct whenever the process is killed. It is not synced, because that would slow down every write.
// Instead it names the transaction, and is ignored if the log is at a different transaction.
type sumFile struct {
	file *os.File

	mu        sync.Mutex        // held during a transaction
	tx        uint64            // the ID of bolt's newest transaction
	checksums map[uint64]uint32 // of the entries, by index
	sum       uint32            // of checksums

	// isCommitted is true if the transaction that the file describes is known to have been committed. Otherwise
	// the next transaction may receive the same ID, so the old record must not survive a power failure.
	isCommitted bool
}

// sumRecord is the content of the sum file. It is followed by its own checksum.
type sumRecord struct {
	Tx            uint64
	Before, After uint32 // the sum at transaction Tx, and at the next transaction
}

// errOtherEntries means that the log does not match its sum file.
var errOtherEntries = errors.New("it does not contain the entries that were written to it, according to " + sumFileName)

// openSumFile opens or creates the sum file of a log that is at transaction tx, and whose entries have the given
// checksums. It returns errOtherEntries if the file describes other entries.
func openSumFile(dir string, tx uint64, checksums map[uint64]uint32) (*sumFile, error) {
	file, err := os.OpenFile(filepath.Join(dir, sumFileName), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	f := &sumFile{file: file, tx: tx, checksums: checksums}
	for _, c := range checksums {
		f.sum += c
	}
	if err := f.verify(); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return f, nil
}

// verify compares the log with the file. If the file is empty or damaged, it is no evidence against the log.
func (f *sumFile) verify() error {
	var r sumRecord
	b := make([]byte, binary.Size(r)+4)
	if _, err := f.file.ReadAt(b, 0); err != nil && err != io.EOF {
		return err
	}
	if _, err := binary.Decode(b, binary.BigEndian, &r); err != nil {
		return err
	}

	_, err := cutChecksum(b, []byte(sumFileName))
	isIntact := err == nil
	differsBefore := f.tx == r.Tx && f.sum != r.Before
	differsAfter := f.tx == r.Tx+1 && f.sum != r.After
	if isIntact && (differsBefore || differsAfter) {
		return errOtherEntries
	}
	return nil
}

// commit calls transact, which must commit exactly one bolt transaction. changed holds the new checksum of each
// entry that the transaction writes, and 0 for each entry that it deletes.
func (f *sumFile) commit(changed map[uint64]uint32, transact func() error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := sumRecord{Tx: f.tx, Before: f.sum, After: f.sum}
	for index, c := range changed {
		r.After += c - f.checksums[index]
	}

	err := f.write(r)
	if err == nil {
		err = transact()
	}
	f.isCommitted = err == nil
	if err != nil {
		return err
	}

	f.tx++
	f.sum = r.After
	for index, c := range changed {
		f.checksums[index] = c
		if c == 0 {
			delete(f.checksums, index)
		}
	}
	return nil
}

// close closes the file. Like bolt's Close, it may be called again.
func (f *sumFile) close() error {
	if err := f.file.Close(); !errors.Is(err, os.ErrClosed) {
		return err
	}
	return nil
}

func (f *sumFile) write(r sumRecord) error {
	b, err := binary.Append(nil, binary.BigEndian, r)
	if err != nil {
		return fmt.Errorf("encode %s: %w", sumFileName, err)
	}
	if _, err := f.file.WriteAt(appendChecksum(b, []byte(sumFileName)), 0); err != nil || f.isCommitted {
		return err
	}
	return f.file.Sync()
}
