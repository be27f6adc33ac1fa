// Package repository locates repository files, and binaries built by make, from a test in any directory.
package repository

import (
	"os"
	"path/filepath"
	"testing"
)

// Path returns the absolute path of name, which is relative to the repository root.
func Path(t testing.TB, name string) string {
	t.Helper()
	dir, err := os.Getwd() // go test runs each test in its package's directory
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "Makefile")); err == nil {
			return filepath.Join(dir, name)
		}
	}
	t.Fatal("no folder above the working directory has the Makefile: run the test inside the repository")
	return ""
}

// Binary returns the absolute path of a program: the value of the environment variable named by variable if it
// is set, or bin/name otherwise. If the program is missing, the test fails with a hint to run the make target.
func Binary(t testing.TB, name, variable, target string) string {
	t.Helper()
	path := os.Getenv(variable)
	if path == "" {
		path = Path(t, filepath.Join("bin", name))
	}
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("%v: build it with make %s", err, target)
	}
	return path
}
