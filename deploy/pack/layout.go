package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// reference is the name of an image.
type reference struct{ repository, tag string }

// fullName matches an image name that includes a registry. Container runtimes prepend a default registry to any
// other name, and would then fail to find the imported image.
var fullName = regexp.MustCompile(`^((?:localhost|[\w-]+(?:\.[\w-]+)+|[\w.-]+:\d+)(?:/[a-z0-9._-]+)+):(\w[\w.-]{0,127})$`)

func parseReference(name string) (reference, error) {
	parts := fullName.FindStringSubmatch(name)
	if parts == nil {
		return reference{}, fmt.Errorf("image name %q must be REGISTRY/REPOSITORY:TAG, such as registry.example/meshwright:1", name)
	}
	return reference{repository: parts[1], tag: parts[2]}, nil
}

// encodeLayout returns a tar archive of images in the OCI image layout, and the digest of the result. The
// archive includes the manifest.json that `docker load` reads. Multiple images are combined into one
// multi-platform index. The layout lists the result under two names, so that a runtime can find it by tag and
// by digest.
//
// See https://github.com/opencontainers/image-spec/blob/v1.1.1/image-layout.md.
func encodeLayout(ref reference, images ...v1.Image) (archive []byte, digest v1.Hash, err error) {
	var files []file
	addBlob := func(content []byte) string {
		hash, _, _ := v1.SHA256(bytes.NewReader(content)) // Reading from memory does not fail.
		files = append(files, newFile("blobs/sha256/"+hash.Hex, content))
		return files[len(files)-1].Name
	}
	var docker tarball.Manifest
	var platforms v1.ImageIndex = empty.Index
	for _, image := range images {
		manifest, manifestErr := image.RawManifest()
		rawConfig, rawErr := image.RawConfigFile()
		config, configErr := image.ConfigFile()
		layers, layersErr := image.Layers()
		if err := errors.Join(manifestErr, rawErr, configErr, layersErr); err != nil {
			return nil, digest, err
		}
		addBlob(manifest)
		entry := tarball.Descriptor{Config: addBlob(rawConfig)}
		for _, layer := range layers {
			content, err := readLayer(layer)
			if err != nil {
				return nil, digest, err
			}
			entry.Layers = append(entry.Layers, addBlob(content))
		}
		docker = append(docker, entry)
		platforms = mutate.AppendManifests(platforms, mutate.IndexAddendum{
			Add:        image,
			Descriptor: v1.Descriptor{Platform: config.Platform()},
		})
	}
	name := ref.repository + ":" + ref.tag
	docker[0].RepoTags = []string{name} // Docker's format has no platforms, so only one image can have the tag.

	var top partial.Describable = images[0]
	if len(images) > 1 {
		manifest, err := platforms.RawManifest()
		if err != nil {
			return nil, digest, err
		}
		addBlob(manifest)
		top = platforms
	}
	descriptor, err := partial.Descriptor(top)
	if err != nil {
		return nil, digest, err
	}
	const containerdName = "io.containerd.image.name"
	byTag := *descriptor
	byDigest := *descriptor
	byTag.Annotations = map[string]string{containerdName: name, "org.opencontainers.image.ref.name": ref.tag}
	byDigest.Annotations = map[string]string{containerdName: ref.repository + "@" + descriptor.Digest.String()}
	index, indexErr := json.Marshal(v1.IndexManifest{
		SchemaVersion: 2,
		MediaType:     types.OCIImageIndex,
		Manifests:     []v1.Descriptor{byTag, byDigest},
	})
	dockerManifest, dockerErr := json.Marshal(docker)
	if err := errors.Join(indexErr, dockerErr); err != nil {
		return nil, digest, err
	}
	archive, err = encodeTar(append(files, newFile("index.json", index), newFile("manifest.json", dockerManifest),
		newFile("oci-layout", []byte(`{"imageLayoutVersion":"1.0.0"}`))))
	return archive, descriptor.Digest, err
}

func readLayer(layer v1.Layer) ([]byte, error) {
	r, err := layer.Compressed()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}
