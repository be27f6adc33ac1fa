package logstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
)

// These constants describe bolt's file format, which uses the machine's byte order. A page begins with a
// header: its ID (8 bytes), type (2), element count (2) and overflow page count (4). The header is followed by
// the elements, 16 bytes each, then their keys and values without gaps, then zeros.
const (
	headSize    = 16
	elementSize = 16
	branchPage  = 1
	leafPage    = 2
)

// metaPage is the content of pages 0 and 1, which describe the two newest transactions.
type metaPage struct {
	Magic, Version, PageSize, Flags               uint32
	Root, Sequence, Freelist, Pages, Tx, Checksum uint64
}

// pageChecker detects corrupt pages. Bolt itself would crash the process on some corrupt pages, from one of its
// own goroutines, and would not notice others.
type pageChecker struct {
	file   *os.File
	newest metaPage
	seen   map[uint64]bool // pages by id
	last   []byte          // the previous key in the same bucket
}

// checkFile verifies the page structure of a log file that is not in use, and returns the ID of its newest
// transaction. It does not verify the entries.
func checkFile(path string) (tx uint64, err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	first, err := readMeta(file, 0)
	if err != nil {
		return 0, err
	}
	second, err := readMeta(file, int64(first.PageSize))
	if err != nil {
		return 0, err
	}
	if first.Tx > second.Tx {
		second = first
	}
	// The process that wrote these pages may have been killed before it synced them. Or it may have exited
	// because the sync failed, in which case the OS does not retry.
	if err := file.Sync(); err != nil {
		return 0, err
	}
	c := pageChecker{file: file, newest: second, seen: map[uint64]bool{}}
	return second.Tx, c.checkPage(second.Root, "")
}

// readMeta reads a meta page, and rewrites it so that the next sync includes it. A wrong checksum is an error.
// Bolt would silently fall back to the previous transaction, but a crash can't produce such a page, because
// disks write sectors atomically.
func readMeta(file *os.File, at int64) (m metaPage, err error) {
	b := make([]byte, headSize+binary.Size(m))
	if _, err := file.ReadAt(b, at); err != nil {
		return m, fmt.Errorf("read meta page: %w", err)
	}
	sum := fnv.New64a()
	sum.Write(b[headSize : len(b)-8])
	if _, err := binary.Decode(b[headSize:], binary.NativeEndian, &m); err != nil || m.Checksum != sum.Sum64() {
		return m, fmt.Errorf("no valid bolt meta page at offset %d", at)
	}
	_, err = file.WriteAt(b, at)
	return m, err
}

// checkPage checks a page of a bucket, and all pages below it.
func (c *pageChecker) checkPage(id uint64, bucket string) error {
	read := func(pages uint64) ([]byte, error) {
		b := make([]byte, pages*uint64(c.newest.PageSize))
		_, err := c.file.ReadAt(b, int64(id)*int64(c.newest.PageSize))
		return b, err
	}
	b, err := read(1)
	if err != nil {
		return fmt.Errorf("read page %d: %w", id, err)
	}
	more := uint64(binary.NativeEndian.Uint32(b[12:]))
	if binary.NativeEndian.Uint64(b) != id || id+more >= c.newest.Pages {
		return fmt.Errorf("page %d has an invalid header", id)
	}
	for i := id; i <= id+more; i++ {
		if c.seen[i] {
			return fmt.Errorf("page %d is in use twice", i)
		}
		c.seen[i] = true
	}
	if b, err = read(1 + more); err == nil {
		err = c.checkElements(b, bucket)
	}
	if err != nil {
		return fmt.Errorf("page %d: %w", id, err)
	}
	return nil
}

var errElements = errors.New("invalid element layout")

func (c *pageChecker) checkElements(page []byte, bucket string) error {
	kind := binary.NativeEndian.Uint16(page[8:])
	count := int(binary.NativeEndian.Uint16(page[10:]))
	at := headSize + count*elementSize // the offset of the next key
	if (kind != branchPage && kind != leafPage) || at > len(page) {
		return errElements
	}

	for i := range count {
		start := headSize + i*elementSize
		field := func(n int) int { return int(binary.NativeEndian.Uint32(page[start+4*n:])) }
		var position, keySize, valueSize int
		if kind == leafPage { // these fields follow the bucket flag
			position = field(1)
			keySize = field(2)
			valueSize = field(3)
		} else { // these fields are followed by a page ID
			position = field(0)
			keySize = field(1)
		}
		value := at + keySize
		if start+position != at || value+valueSize > len(page) {
			return errElements
		}

		// A corrupt page ID can refer to a free page, which is well formed but may come from another bucket.
		// Only the root contains buckets, and the key of an entry is its 8-byte index.
		isBucket := kind == leafPage && field(0) != 0
		if isBucket != (bucket == "") || (bucket == "logs" && keySize != 8) {
			return errElements
		}
		key := page[at:value]
		// A page's first key may equal the key in the branch that points to the page.
		if order := bytes.Compare(key, c.last); order < 0 || (order == 0 && i > 0) {
			return errElements
		}
		c.last = key
		at = value + valueSize
		var err error
		switch {
		case kind == branchPage:
			err = c.checkPage(binary.NativeEndian.Uint64(page[start+8:]), bucket)
		case isBucket:
			err = c.checkBucket(string(key), page[value:at])
		case bucket == "conf":
			_, err = cutChecksum(page[value:at], key)
		}
		if err != nil {
			return err
		}
	}
	if len(bytes.Trim(page[at:], "\x00")) > 0 {
		return errElements
	}
	return nil
}

// checkBucket checks a bucket: the id of its first page (8 bytes), 8 bytes that
// raft-boltdb does not use, and the page itself if the id is 0.
func (c *pageChecker) checkBucket(name string, b []byte) error {
	if (name != "conf" && name != "logs") || len(b) < 16 {
		return errElements // raft-boltdb would silently create new buckets
	}
	outer := c.last
	c.last = nil
	defer func() { c.last = outer }()
	if first := binary.NativeEndian.Uint64(b); first != 0 {
		return c.checkPage(first, name)
	}
	if len(b) < 16+headSize {
		return errElements
	}
	return c.checkElements(b[16:], name)
}
