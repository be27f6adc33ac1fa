package main

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// buildProgram builds an empty program with CGO_ENABLED set to cgo.
func buildProgram(t *testing.T, cgo string) string {
	t.Helper()
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "main.go"), "package main\nfunc main() {}\n")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-o", "program", "main.go")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED="+cgo, "GOOS=linux")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(dir, "program")
}

// TestPack reads an archive as `docker load` does. TestPods imports one into containerd.
func TestPack(t *testing.T) {
	program, dir := buildProgram(t, "0"), t.TempDir()
	var archives []string
	for _, file := range []string{"first.tar", "second.tar"} {
		if _, err := packImage([]string{program}, "localhost/program:1", filepath.Join(dir, file)); err != nil {
			t.Fatal(err)
		}
		archives = append(archives, testfile.Read(t, filepath.Join(dir, file)))
	}
	if archives[0] != archives[1] {
		t.Error("the same program gives two different archives")
	}

	image, err := tarball.ImageFromPath(filepath.Join(dir, "first.tar"), nil)
	if err != nil {
		t.Fatal(err)
	}
	config, err := image.ConfigFile()
	if err != nil {
		t.Fatal(err)
	}
	want := v1.Config{User: "65532:65532", Env: []string{"PATH=/usr/local/bin"}, WorkingDir: "/var/lib/meshwright", Entrypoint: []string{"/usr/local/bin/program"}}
	want.Labels = map[string]string{"org.opencontainers.image.version": "1"}
	if diff := cmp.Diff(want, config.Config); diff != "" || config.Platform().String() != "linux/"+runtime.GOARCH {
		t.Errorf("the image is for %s, and its configuration differs (-want +got):\n%s", config.Platform(), diff)
	}
	var files []string
	for r := tar.NewReader(mutate.Extract(image)); ; {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		files = append(files, fmt.Sprint(header.FileInfo().Mode(), " ", header.Uid, " ", header.Name))
	}
	if diff := cmp.Diff([]string{
		"drwxr-xr-x 0 usr", "drwxr-xr-x 0 usr/local", "drwxr-xr-x 0 usr/local/bin", "-rwxr-xr-x 0 usr/local/bin/program",
		"drwxr-xr-x 0 var", "drwxr-xr-x 0 var/lib", "drwxr-xr-x 65532 var/lib/meshwright",
	}, files); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}

func TestPackRejections(t *testing.T) {
	program := buildProgram(t, "1")
	for name, want := range map[string]string{
		"meshwright:1":                  "must be REGISTRY/REPOSITORY:TAG",
		"team/meshwright:1":             "must be REGISTRY/REPOSITORY:TAG",
		"registry.example/meshwright":   "must be REGISTRY/REPOSITORY:TAG",
		"registry.example/meshwright:1": "is not a static Linux program",
	} {
		if _, err := packImage([]string{program}, name, filepath.Join(t.TempDir(), "image.tar")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want %q", name, err, want)
		}
	}
}
