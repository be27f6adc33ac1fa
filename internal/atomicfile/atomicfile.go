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

// Write replaces the file at path with one that contains data and is readable only by its owner. If the process
// is killed, a hidden temporary file may remain in the same directory. [RemovePartial] removes it.
func Write(path string, data []byte) error {
	return Replace(path, partialPrefix(path)+rand.Text(), 0o600, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

// RemovePartial removes the temporary files that interrupted calls to [Write] left behind for path.
func RemovePartial(path string) {
	left, _ := filepath.Glob(partialPrefix(path) + "*")
	for _, path := range left {
		_ = os.Remove(path) // the disk may be read-only
	}
}

func partialPrefix(path string) string {
	return filepath.Join(filepath.Dir(path), "."+filepath.Base(path))
}

// Replace creates the temporary file partial, passes it to fill open for reading and writing, and renames it to
// path. Both paths must be in the same directory. Replace removes any existing file at partial first, and
// removes partial on failure.
func Replace(path, partial string, mode fs.FileMode, fill func(*os.File) error) error {
	_ = os.Remove(partial) // if this fails, OpenFile reports the error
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
		_ = os.Remove(partial) // the original error is more informative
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

// SyncDir makes file creations, renames and removals in dir durable. It does nothing on systems that can't sync
// a directory.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(dir)
	if errors.Is(err, fs.ErrPermission) { // A directory may be writable but not readable.
		return nil
	}
	if err != nil {
		return err
	}
	defer d.Close()
	if err := d.Sync(); !errors.Is(err, syscall.EINVAL) { // some network file systems can't sync a directory
		return err
	}
	return nil
}
