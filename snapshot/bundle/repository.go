package bundle

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/opencontainers/go-digest"
	"github.com/opencontainers/image-spec/specs-go"
	oci "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/meshwright/meshwright/api/intent"
)

// Tags that every repository has. The chart is also tagged with its version.
const (
	latestTag    = "latest"    // the Helm chart
	manifestsTag = "manifests" // the objects as plain YAML, for Flux and others
)

// Media types that the OCI image specification does not define.
const (
	chartConfigMediaType = "application/vnd.cncf.helm.config.v1+json"
	fluxConfigMediaType  = "application/vnd.cncf.flux.config.v1+json"
)

// Constants for cosign's signature format, in which the signed payload contains the artifact's digest.
const (
	signatureArtifactType = "application/vnd.dev.cosign.artifact.sig.v1+json"
	signedTextMediaType   = "application/vnd.dev.cosign.simplesigning.v1+json"
	signedTextType        = "cosign container image signature"
	signatureAnnotation   = "dev.cosignproject.cosign/signature"
	signatureTagSuffix    = ".sig"
)

// Repository is the registry's content for one cluster. It is immutable.
type Repository struct {
	version        string                   // changes whenever the objects change
	secretsVersion string                   // changes whenever the Secrets change
	tags           map[string]digest.Digest // maps each tag to a manifest digest
	blobs          map[digest.Digest]Blob   // includes the manifests
	signatures     map[digest.Digest]oci.Descriptor
	previous       *Repository // for clients that began a pull before the bundle changed; previous.previous is nil
}

// Blob is a file in a repository.
type Blob struct {
	Digest    digest.Digest
	MediaType string
	Content   []byte

	PrivateKeys []intent.KeyRef // the private keys that Content contains
}

// Tags returns all tags, in order.
func (repo *Repository) Tags() []string { return slices.Sorted(maps.Keys(repo.tags)) }

// Manifest returns a manifest by its tag or digest.
func (repo *Repository) Manifest(reference string) (Blob, bool) {
	for _, version := range repo.versions() {
		if sum, isTag := version.tags[reference]; isTag {
			return repo.Blob(sum)
		}
	}
	return repo.Blob(digest.Digest(reference))
}

// Blob returns a blob or a manifest by its digest.
func (repo *Repository) Blob(sum digest.Digest) (Blob, bool) {
	for _, version := range repo.versions() {
		if b, found := version.blobs[sum]; found {
			return b, true
		}
	}
	return Blob{}, false
}

// Signature returns the signature of a manifest, if there is one.
func (repo *Repository) Signature(manifest digest.Digest) (signature oci.Descriptor, isSigned bool) {
	for _, version := range repo.versions() {
		if signature, isSigned = version.signatures[manifest]; isSigned {
			return signature, true
		}
	}
	return signature, false
}

// keep retains previous, the version of the repository from before the bundle changed, so that pulls in
// progress can finish. They use digests and the tags of signatures. Its chart's version must not be pulled again,
// because it may admit a revoked client.
func (repo *Repository) keep(previous *Repository) {
	kept := *previous
	kept.previous = nil
	kept.tags = maps.Clone(previous.tags)
	maps.DeleteFunc(kept.tags, func(tag string, _ digest.Digest) bool { return !strings.HasSuffix(tag, signatureTagSuffix) })
	repo.previous = &kept
}

// versions returns repo and, if there is one, its previous version.
func (repo *Repository) versions() []*Repository {
	if repo.previous == nil {
		return []*Repository{repo}
	}
	return []*Repository{repo, repo.previous}
}

// size returns about how many bytes the repository holds.
func (repo *Repository) size() (size int) {
	for _, version := range repo.versions() {
		for _, b := range version.blobs {
			size += len(b.Content) + entryOverhead
		}
	}
	return size
}

// newRepository packages a cluster's objects as OCI artifacts. privateKeys identifies the private keys that the
// objects contain. If key is not nil, the artifacts are signed with it.
func newRepository(cluster intent.Path, objects []file, privateKeys []intent.KeyRef, key ed25519.PrivateKey) (*Repository, error) {
	repo := &Repository{tags: map[string]digest.Digest{}, blobs: map[digest.Digest]Blob{}, signatures: map[digest.Digest]oci.Descriptor{}}
	c, err := newChart(cluster, objects)
	if err != nil {
		return nil, err
	}
	config, err := json.Marshal(c.metadata)
	if err != nil {
		return nil, err
	}
	chart, err := repo.addManifest(oci.Manifest{
		Config: repo.addBlob(chartConfigMediaType, config),
		Layers: []oci.Descriptor{repo.addBlob(chartMediaType, c.archive, privateKeys...)},
	}, c.metadata.Version, latestTag)
	if err != nil {
		return nil, err
	}
	archive, err := packFiles([]file{{"bundle.yaml", bytes.Join(listParts(objects, yamlMediaType), nil)}})
	if err != nil {
		return nil, err
	}
	manifests, err := repo.addManifest(oci.Manifest{
		Config: repo.addBlob(fluxConfigMediaType, []byte("{}")),
		Layers: []oci.Descriptor{repo.addBlob(oci.MediaTypeImageLayerGzip, archive, privateKeys...)},
	}, manifestsTag)
	if err != nil || key == nil {
		return repo, err
	}
	name := "bundles/" + cluster.ClusterName()
	return repo, errors.Join(repo.sign(chart, name, key), repo.sign(manifests, name, key))
}

func (repo *Repository) addBlob(mediaType string, content []byte, privateKeys ...intent.KeyRef) oci.Descriptor {
	sum := digest.FromBytes(content)
	repo.blobs[sum] = Blob{sum, "application/octet-stream", content, privateKeys}
	return oci.Descriptor{MediaType: mediaType, Digest: sum, Size: int64(len(content))}
}

func (repo *Repository) addManifest(m oci.Manifest, tags ...string) (oci.Descriptor, error) {
	m.Versioned = specs.Versioned{SchemaVersion: 2}
	m.MediaType = oci.MediaTypeImageManifest
	text, err := json.Marshal(m)
	if err != nil {
		return oci.Descriptor{}, err
	}
	d := repo.addBlob(m.MediaType, text)
	repo.blobs[d.Digest] = Blob{Digest: d.Digest, MediaType: m.MediaType, Content: text}
	for _, tag := range tags {
		repo.tags[tag] = d.Digest
	}
	return d, nil
}

// sign adds a signature for artifact. Clients find the signature by its tag or by listing the artifact's
// referrers.
func (repo *Repository) sign(artifact oci.Descriptor, name string, key ed25519.PrivateKey) error {
	text, err := json.Marshal(map[string]any{
		"critical": map[string]any{
			"identity": map[string]any{"docker-reference": name},
			"image":    map[string]any{"docker-manifest-digest": artifact.Digest},
			"type":     signedTextType,
		},
		"optional": nil,
	})
	if err != nil {
		return err
	}
	signed := repo.addBlob(signedTextMediaType, text)
	signed.Annotations = map[string]string{signatureAnnotation: base64.StdEncoding.EncodeToString(ed25519.Sign(key, text))}
	signature, err := repo.addManifest(oci.Manifest{
		ArtifactType: signatureArtifactType,
		Config:       repo.addBlob(oci.MediaTypeEmptyJSON, []byte("{}")),
		Layers:       []oci.Descriptor{signed},
		Subject:      &artifact,
	}, fmt.Sprintf("%s-%s%s", artifact.Digest.Algorithm(), artifact.Digest.Encoded(), signatureTagSuffix))
	signature.ArtifactType = signatureArtifactType
	repo.signatures[artifact.Digest] = signature
	return err
}
