package raftstore

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/seeds"
)

// childEnv is the environment variable that passes the data directory to the child process.
const childEnv = "RAFTSTORE_TEST_CHILD"

// killConfig returns a config that takes snapshots so often that some happen between kills.
func killConfig(dir string) Config {
	c := testConfig(dir)
	c.SnapshotThreshold, c.SnapshotInterval = 20, 5*time.Millisecond
	return c
}

// child writes cluster records from several goroutines until the process is killed. It prints "name revision"
// for each acknowledged write.
func child(dir string) {
	die := func(err error) {
		fmt.Println("error", err)
		os.Exit(1)
	}
	s, err := Open(killConfig(dir))
	if err != nil {
		die(err)
	}
	fmt.Println("opened 0")
	if err := s.WaitReady(context.Background()); err != nil {
		die(err)
	}
	var mu sync.Mutex // keeps output lines from interleaving
	for w := range 8 {
		go func() {
			for i := 0; ; i++ {
				name := fmt.Sprintf("p%d-w%d-%d", os.Getpid(), w, i)
				r, err := rules.Commit(context.Background(), s, cluster(name))
				if err != nil {
					die(err)
				}
				mu.Lock()
				fmt.Println(name, r.Revision)
				mu.Unlock()
			}
		}()
	}
	die(<-s.Failed())
}

// TestKill repeatedly kills a process that writes to the store. After each restart, every acknowledged write
// must be present at its original revision.
func TestKill(t *testing.T) {
	random := seeds.Rand(t)
	dir := t.TempDir()
	acknowledged := map[string]string{} // name → revision
	for round := range 24 {
		// The kill time ranges from immediately to after a few snapshots.
		lines := []int{0, 1, 2 + random.IntN(20), random.IntN(200)}[round%4]
		killChild(t, dir, lines, acknowledged)
		c := killConfig(dir)
		c.SnapshotInterval = time.Hour
		s, err := Open(c)
		if err != nil {
			t.Fatalf("round %d, killed after %d lines: %v", round, lines, err)
		}
		waitReady(t, s)
		st := s.State()
		for name, revision := range acknowledged {
			o := st.Get(clusterPath(name))
			if o == nil || o.Metadata.ResourceVersion != revision {
				t.Fatalf("round %d, killed after %d lines: %s, acknowledged at revision %s, is %v", round, lines, name, revision, o)
			}
		}
		if int(st.Revision()) != st.Len(intent.KindCluster) {
			t.Fatalf("round %d: revision %d, but %d clusters: a write was applied twice or not at all",
				round, st.Revision(), st.Len(intent.KindCluster))
		}
		mustClose(t, s)
	}
	t.Logf("%d acknowledged writes survived", len(acknowledged))
}

// killChild starts a child process and kills it after the given number of output lines. It adds every write
// that the child reported to acknowledged.
func killChild(t *testing.T, dir string, lines int, acknowledged map[string]string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), childEnv+"="+dir)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	r := bufio.NewReader(out)
	killed := false
	for n := 0; ; n++ {
		if n >= lines && !killed {
			killed = true
			if err := cmd.Process.Kill(); err != nil {
				t.Fatal(err)
			}
		}
		line, err := r.ReadString('\n')
		if err == io.EOF {
			break // a line without its newline is incomplete
		}
		if err != nil {
			t.Fatal(err)
		}
		name, revision, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch name {
		case "error":
			t.Fatalf("child: %s", revision)
		case "opened":
		default:
			acknowledged[name] = revision
		}
	}
	if err := cmd.Wait(); err == nil {
		t.Fatal("the child ended before it was killed")
	}
}
