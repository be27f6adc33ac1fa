// Package testfile reads and writes files, and fails the test if it can't.
package testfile

import (
	"os"
	"path/filepath"
	"testing"
)

// Read returns the content of a file.
func Read(t testing.TB, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// Write creates or overwrites a file, and returns its path.
func Write[T string | []byte](t testing.TB, path string, content T) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Temp writes a file that is removed when the test ends, and returns its path.
func Temp(t testing.TB, content string) string {
	t.Helper()
	return Write(t, filepath.Join(t.TempDir(), "file.yaml"), content)
}
