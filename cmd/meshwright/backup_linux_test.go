package main

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestBackupToPipe checks that writing a backup to a pipe does not replace the pipe. This matters because root
// might specify -o /dev/null.
func TestBackupToPipe(t *testing.T) {
	sum := sha256.Sum256([]byte("all there is"))
	whole := "all there is" + string(sum[:])
	pipe := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	reader, err := os.OpenFile(pipe, os.O_RDWR, 0) // O_RDWR does not block until a writer opens the pipe
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	got := meshwright("", nil, "admin", "backup", "--out", pipe, "--server", startServer(t, 200, "application/octet-stream", whole))
	if d := cmp.Diff(result{}, got); d != "" {
		t.Errorf("backup (-want +got):\n%s", d)
	}
	if info, err := os.Lstat(pipe); err != nil || info.Mode().Type() != fs.ModeNamedPipe {
		t.Fatalf("the pipe is %v: %v", info, err)
	}
	text := make([]byte, len(whole)+1)
	n, err := reader.Read(text)
	if err != nil || string(text[:n]) != whole {
		t.Errorf("the pipe holds %q: %v", text[:n], err)
	}
}
