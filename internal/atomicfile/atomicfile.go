package atomicfile

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// Write replaces the file at path with one that holds data and that only its owner can read.
// A killed process leaves a hidden file beside it, which [RemovePartial] removes.
func Write(path string, data []byte) error {
	return Replace(path, partialPrefix(path)+rand.Text(), 0o600, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

// RemovePartial removes the files that interrupted calls of [Write] have left for path.
func RemovePartial(path string) {
	left, _ := filepath.Glob(partialPrefix(path) + "*")
	for _, path := range left {
		_ = os.Remove(path) // the disk may be read-only
	}
}

func partialPrefix(path string) string {
	return filepath.Join(filepath.Dir(path), "."+filepath.Base(path))
}

// Replace creates the file partial, lets fill write it and read it back, and renames it to path.
// Both must be in one directory. Replace removes partial if it exists, and after a failure.
func Replace(path, partial string, mode fs.FileMode, fill func(*os.File) error) error {
	_ = os.Remove(partial) // if it stays, OpenFile fails
	f, err := os.OpenFile(partial, os.O_RDWR|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	if err = fill(f); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = Rename(partial, path)
	}
	if err != nil {
		_ = os.Remove(partial) // the first error tells more
	}
	return err
}

// Rename durably moves a complete, synced file to path, which is in the same directory.
func Rename(partial, path string) error {
	if err := os.Rename(partial, path); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// SyncDir makes the creation, renaming and removal of the files in a directory durable, on the
// systems that can sync a directory.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(dir)
	if errors.Is(err, fs.ErrPermission) { // A directory may be writable and not readable.
		return nil
	}
	if err != nil {
		return err
	}
	defer d.Close()
	if err := d.Sync(); !errors.Is(err, syscall.EINVAL) { // some network file systems can't
		return err
	}
	return nil
}
