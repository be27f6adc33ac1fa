package raftstore

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// usedDir creates a data directory with two snapshots and a log of small and large entries. If reachesBack is
// true, the log extends back to the older snapshot, and otherwise only to the newer snapshot.
func usedDir(t *testing.T, c Config, reachesBack bool) (want []string) {
	t.Helper()
	s := mustBeReady(t, c)
	var end uint64
	for i := range 300 {
		command := cluster(fmt.Sprintf("c%03d", i))
		if i%40 == 0 {
			command.Ops[0].Object.Metadata.Description = strings.Repeat("long ", 4000)
		}
		mustPropose(t, s, command)
		if i == 100 || i == 150 {
			end = s.raft.AppliedIndex()
			snapshotNow(t, s)
		}
	}
	want = records(t, s.State())
	mustClose(t, s)
	if !reachesBack {
		cutLog(t, c.Dir, end)
	}
	return want
}

// TestFlippedBits flips random bits in random files. The node must either start and serve exactly the stored
// data, or fail with an error that names the damaged file.
func TestFlippedBits(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	served, refused := 0, 0
	for name, test := range map[string]struct{ reachesBack, encrypted bool }{
		"log reaches back": {true, false}, "log is cut": {false, false}, "encrypted": {true, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := testConfig(t.TempDir())
			if test.encrypted {
				c.EncryptionKeyFile = accesstest.KeyringFile(t, accesstest.NewEncryptionKey())
			}
			want := usedDir(t, c, test.reachesBack)
			damaged := c
			for range rounds(t, 40) {
				damaged.Dir = filepath.Join(t.TempDir(), "data")
				if err := os.CopyFS(damaged.Dir, os.DirFS(c.Dir)); err != nil {
					t.Fatal(err)
				}
				flips := flipBits(t, damaged.Dir, 1+rand.IntN(3))
				if startDamaged(t, damaged, want, flips) {
					served++
				} else {
					refused++
				}
				testfile.Remove(t, damaged.Dir)
			}
		})
	}
	t.Logf("%d starts with flipped bits: %d served the stored data, %d refused, 0 did otherwise", served+refused, served, refused)
	if served == 0 || refused == 0 {
		t.Error("the test saw one kind of start alone")
	}
}

// flipBits flips random bits in one file in dir, and returns the file's path and the bit positions.
func flipBits(t *testing.T, dir string, bits int) string {
	t.Helper()
	var files []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && path != logstore.ReserveName && path != "lock" {
			files = append(files, filepath.Join(dir, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	path := files[rand.IntN(len(files))]
	if rand.IntN(2) == 0 {
		path = filepath.Join(dir, logstore.FileName) // the log has the most failure modes
	}
	data := []byte(testfile.Read(t, path))
	where := path
	used := len(bytes.TrimRight(data, "\x00")) // the log file ends with unused space
	for range bits {
		at := rand.IntN(used)
		if rand.IntN(10) == 0 {
			at = rand.IntN(len(data))
		}
		bit := rand.IntN(8)
		data[at] ^= 1 << bit
		where += fmt.Sprintf(" %d.%d", at, bit)
	}
	testfile.Write(t, path, data)
	return where
}

// startDamaged tries to start a node and reports whether it started. If so, its data must match want.
func startDamaged(t *testing.T, c Config, want []string, flips string) bool {
	t.Helper()
	var log strings.Builder
	c.Logger = slog.New(slog.NewTextHandler(&log, nil))
	s, err := Open(c)
	if err != nil {
		if !strings.Contains(err.Error(), c.Dir) || !strings.Contains(err.Error(), "is damaged") {
			t.Errorf("%s: refused with %v, which does not name the file and the fix", flips, err)
		}
		return false
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Errorf("%s: %v", flips, err)
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := s.WaitReady(ctx); err != nil {
		t.Fatalf("%s: opened, and %v:\n%s", flips, err, log.String())
	}
	if diff := cmp.Diff(want, records(t, s.State())); diff != "" {
		t.Errorf("%s: serves data that was not stored (-want +got):\n%s", flips, diff)
	}
	mustPropose(t, s, cluster("later"))
	return true
}
