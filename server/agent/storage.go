package agent

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/meshwright/meshwright/internal/atomicfile"
)

// storage keeps the agent's files across restarts. Their names are slash-separated paths.
type storage interface {
	// open prepares the storage. It must be called first.
	open(ctx context.Context) error
	// read returns [fs.ErrNotExist] if the file does not exist.
	read(name string) ([]byte, error)
	// write creates or replaces a file, atomically and durably.
	write(name string, data []byte) error
	remove(name string) error
	// glob returns the names that match a valid pattern.
	glob(pattern string) []string
	// location describes where a file is stored, for use in messages.
	location(name string) string
}

// storedFile is one file in a storage.
type storedFile struct {
	storage storage
	name    string
}

// Load returns the file's content.
func (f storedFile) Load() ([]byte, error) { return f.storage.read(f.name) }

// Store replaces the file's content.
func (f storedFile) Store(data []byte) error { return f.storage.write(f.name, data) }

func (f storedFile) String() string { return f.storage.location(f.name) }

// directory is a storage on a local disk. Only the agent's user can read its files.
type directory string

func (d directory) open(context.Context) error {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	return nil
}

func (d directory) read(name string) ([]byte, error) { return os.ReadFile(d.location(name)) }

func (d directory) write(name string, data []byte) error {
	path := d.location(name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	atomicfile.RemovePartial(path)
	return atomicfile.Write(path, data)
}

func (d directory) remove(name string) error { return os.Remove(d.location(name)) }

func (d directory) glob(pattern string) []string {
	names, _ := fs.Glob(os.DirFS(string(d)), pattern) // fails only for an invalid pattern
	return names
}

func (d directory) location(name string) string {
	return filepath.Join(string(d), filepath.FromSlash(name))
}
