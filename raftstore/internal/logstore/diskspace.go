//go:build !windows

package logstore

import (
	"os"
	"syscall"
)

// FreeSpace returns how many bytes can still be written to a directory.
func FreeSpace(dir string) (uint64, error) {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return 0, &os.PathError{Op: "statfs", Path: dir, Err: err}
	}
	return uint64(fs.Bavail) * uint64(fs.Bsize), nil //nolint:unconvert // The types differ between systems.
}
