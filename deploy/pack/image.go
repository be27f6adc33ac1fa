package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

const (
	// userID is the conventional non-root user ID for images without a user database. The charts use the same
	// ID.
	userID  = 65532
	dataDir = "/var/lib/meshwright"
)

// newImage returns an image that contains programs and documents. The working directory is the data
// directory, so that the default --data-dir is on the volume mounted there.
func newImage(programs []*program, version string, documents ...file) (v1.Image, error) {
	var binaries []file
	for _, p := range programs {
		if p.goos != "linux" || !p.isStatic {
			return nil, fmt.Errorf("%s is not a static Linux program: build it with GOOS=linux and CGO_ENABLED=0", p.path)
		}
		binaries = append(binaries, p.in("usr/local/bin"))
	}
	layer, err := newLayer(binaries, documents)
	if err != nil {
		return nil, err
	}
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	base, err = mutate.ConfigFile(base, &v1.ConfigFile{
		OS: "linux", Architecture: programs[0].goarch, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			User: fmt.Sprintf("%d:%[1]d", userID), Env: []string{"PATH=/usr/local/bin"},
			WorkingDir: dataDir, Entrypoint: []string{"/usr/local/bin/" + programs[0].Name},
			Labels: map[string]string{"org.opencontainers.image.version": version},
		},
	})
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(base, layer)
}

// newLayer returns a file system with the binaries, the data directory and the documents.
func newLayer(binaries, documents []file) (v1.Layer, error) {
	directory := func(name string, owner int) file {
		return file{Header: tar.Header{Typeflag: tar.TypeDir, Name: name + "/", Mode: 0o755, Uid: owner, Gid: owner}}
	}
	binDirs := []file{directory("usr", 0), directory("usr/local", 0), directory("usr/local/bin", 0)}
	dataDirs := []file{directory("var", 0), directory("var/lib", 0), directory(dataDir[1:], userID)}
	files, err := encodeTar(slices.Concat(binDirs, binaries, dataDirs, documents))
	if err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files)), nil }
	return tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer),
		tarball.WithCompressionLevel(gzip.BestSpeed), tarball.WithCompressedCaching)
}
