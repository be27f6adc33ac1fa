package relay

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestFullDisk checks that a relay which can't store an update keeps what it has, and gets
// the update again once it can.
func TestFullDisk(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 5)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := startRelay(t, c)
	f.waitInSync(r, h)
	before := versions(r.mirror.Snapshot(fleettest.ClusterPath(1)))

	path := filepath.Join(c.DataDir, "edge", "c1", "last-known-good")
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(path, "in the way"), 0o700); err != nil { // no file can replace it
		t.Fatal(err)
	}
	putRoutes(t, f, "second", 1, 1)
	wait.True(t, "the relay can't store the update", func() bool { return strings.Contains(get(t, r, "/status"), "can't be stored") })
	if versions(r.mirror.Snapshot(fleettest.ClusterPath(1))) != before {
		t.Error("the relay serves what it has not stored")
	}
	if err := os.RemoveAll(path); err != nil {
		t.Fatal(err)
	}
	f.waitInSync(r, h)
}

// TestUnfinishedFiles checks that files which a killed relay was writing do not stay.
func TestUnfinishedFiles(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	dir := filepath.Join(c.DataDir, "edge", "c1")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{".last-known-good1234", ".revision1234"} {
		testfile.Write(t, filepath.Join(dir, name), "half of it")
	}
	f.waitInSync(startRelay(t, c), h)
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if strings.HasPrefix(file.Name(), ".") {
			t.Errorf("%s is still there", file.Name())
		}
	}
}
