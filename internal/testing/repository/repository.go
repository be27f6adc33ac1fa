// Package repository finds the repository's files, and the programs that make has built,
// for a test in any folder.
package repository

import (
	"os"
	"path/filepath"
	"testing"
)

// Path returns the absolute path of a file that is named relative to the repository's root.
func Path(t testing.TB, name string) string {
	t.Helper()
	dir, err := os.Getwd() // go test runs a test in the folder of its package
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

// Binary returns the absolute path of a program: the value of an environment variable, if any, or
// else the file in bin. If the program is missing, the test fails and names the target of
// make that builds it.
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
