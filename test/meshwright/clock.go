package meshwright

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// ShiftClock copies a Go program for amd64 into dir, and returns the path of the copy, whose wall clock is ahead by offset.
//
// Go bypasses libfaketime, and time namespaces don't cover the wall clock, so ShiftClock patches a constant in [time.Now].
func ShiftClock(t testing.TB, program, dir string, offset time.Duration) string {
	t.Helper()
	sinceEpoch := time.Unix(0, 0).Sub(time.Date(1885, 1, 1, 0, 0, 0, 0, time.UTC)) // A time.Time counts from 1885.
	encode := func(d time.Duration) []byte { return binary.LittleEndian.AppendUint32(nil, uint32(d/time.Second)) }
	code := []byte(testfile.Read(t, program))
	if n := bytes.Count(code, encode(sinceEpoch)); n != 1 {
		t.Fatalf("can't shift the clock of %s: it contains the constant of time.Now %d times, want once", program, n)
	}
	copy(code[bytes.Index(code, encode(sinceEpoch)):], encode(sinceEpoch+offset))

	shifted := filepath.Join(dir, filepath.Base(program))
	if err := os.WriteFile(shifted, code, 0o755); err != nil {
		t.Fatal(err)
	}
	return shifted
}
