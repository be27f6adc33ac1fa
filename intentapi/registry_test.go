package intentapi_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"io"
	"strings"
	"testing"

	oci "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2"
	orasmemory "oras.land/oras-go/v2/content/memory"
	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
)

// pull pulls an artifact with the client library that Helm uses. It returns the manifest,
// the configuration and the layer.
func pull(t testing.TB, repo *remote.Repository, tag string) (m oci.Manifest, config, layer string) {
	t.Helper()
	store := orasmemory.New()
	root, err := oras.Copy(t.Context(), repo, tag, store, "", oras.DefaultCopyOptions)
	if err != nil {
		t.Fatal(err)
	}
	read := func(d oci.Descriptor) string {
		r, err := store.Fetch(t.Context(), d)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		text, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	parseInto(t, read(root), &m)
	return m, read(m.Config), read(m.Layers[0])
}

// repository returns a client for a cluster's OCI repository.
func (s *server) repository(cluster string, credential auth.Credential) *remote.Repository {
	s.t.Helper()
	host := strings.TrimPrefix(s.url, "http://")
	repo, err := remote.NewRepository(host + "/bundles/" + cluster)
	if err != nil {
		s.t.Fatal(err)
	}
	repo.PlainHTTP = true
	repo.Client = &auth.Client{Client: s.client, Credential: auth.StaticCredential(host, credential)}
	return repo
}

func (s *server) tags(repo *remote.Repository) (tags []string) {
	s.t.Helper()
	if err := repo.Tags(s.t.Context(), "", func(page []string) error {
		tags = append(tags, page...)
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
	return tags
}

func TestRegistry(t *testing.T) {
	s := start(t)
	s.fleet()
	repo := s.repository("acme/edge-1", auth.EmptyCredential)
	tags := s.tags(repo)
	if len(tags) != 3 {
		t.Fatalf("tags: %v", tags)
	}
	diff(t, "tags", []string{"latest", "manifests"}, tags[1:])
	diff(t, "a page of tags", parse(t, `{"name":"bundles/acme/edge-1","tags":["latest"]}`),
		s.must(200, "GET", "/v2/bundles/acme/edge-1/tags/list?n=1&last="+tags[0], "").decoded(t))

	for _, tag := range []string{"latest", tags[0]} {
		m, config, layer := pull(t, repo, tag)
		diff(t, "media types", []string{"application/vnd.cncf.helm.config.v1+json", "application/vnd.cncf.helm.chart.content.v1.tar+gzip"}, []string{m.Config.MediaType, m.Layers[0].MediaType})
		diff(t, "chart", s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/gzip").body, layer)
		diff(t, "configuration", parseYAML(t, unpack(t, layer)["edge-1/Chart.yaml"]), parse(t, config))
		diff(t, "version", tags[0], parse(t, config).(map[string]any)["version"])
	}
	_, _, layer := pull(t, repo, "manifests")
	diff(t, "manifests", map[string]string{"bundle.yaml": s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/yaml").body}, unpack(t, layer))

	s.must(200, "GET", "/v2/", "")
	s.must(404, "GET", "/v2/bundles/acme/edge-9/tags/list", "")
	s.must(404, "GET", "/v2/bundles/acme/edge-1/manifests/none", "")
	s.must(404, "GET", "/v2/bundles/acme/edge-1/blobs/sha256:00", "")
	s.must(400, "GET", "/v2/bundles/acme/edge-1/tags/list?n=x", "")
}

// TestRegistryAfterChange checks that a client can finish pulling a bundle that changes during the pull, and
// that unrelated changes don't change the digest.
func TestRegistryAfterChange(t *testing.T) {
	key, _, _ := accesstest.NewSigningKey(t)
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.SigningKey = key })
	s.fleet()
	repo := s.repository("acme/edge-1", auth.EmptyCredential)
	before, _, _ := pull(t, repo, "latest")
	version := s.tags(repo)[0]
	chart := s.must(200, "GET", "/v2/bundles/acme/edge-1/manifests/"+version, "").header.Get("Docker-Content-Digest")
	s.must(201, "PUT", acmePrefix+"edge-3", emptySpec)
	same, _, _ := pull(t, repo, "latest")
	diff(t, "manifest after a change of another cluster", before, same)
	s.must(200, "PATCH", servicePath, changedServiceBody)
	after, _, _ := pull(t, repo, "latest")
	if after.Layers[0].Digest == before.Layers[0].Digest {
		t.Error("the digest did not change with the objects")
	}
	s.must(200, "GET", "/v2/bundles/acme/edge-1/blobs/"+before.Layers[0].Digest.String(), "")
	s.must(200, "GET", "/v2/bundles/acme/edge-1/manifests/"+chart, "")
	s.must(200, "GET", "/v2/bundles/acme/edge-1/manifests/"+strings.Replace(chart, ":", "-", 1)+".sig", "")
	s.must(404, "GET", "/v2/bundles/acme/edge-1/manifests/"+version, "")
}

// TestUnchangedPollNeedsNoTurn polls a cached repository while the queue is blocked, and then after a change.
func TestUnchangedPollNeedsNoTurn(t *testing.T) {
	const manifest = "/v2/bundles/acme/edge-1/manifests/manifests"
	for name, test := range lateChanges {
		store := &faultyStore{}
		s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = store })
		api, root := s.handler.(*intentapi.API), s.withToken(issuer.Token("root"))
		installer := s.withToken(issuer.Token("installer"))
		before := installer.must(200, "GET", manifest, "").body
		wait.True(t, "all summaries", s.snapshots.IsComplete)

		release := api.BlockBundleQueue()
		diff(t, "the manifest", before, installer.must(200, "GET", manifest, "").body)
		release()

		test.change(root, store)
		got := installer.raw("GET", manifest, "")
		diff(t, name, installer.raw("GET", edge1URL+"/bundle", "", "If-None-Match: \"other\"").status, got.status)
		if got.body == before {
			t.Errorf("after %s, the installer still receives the manifest", name)
		}
		if test.want == 409 {
			root.must(409, "GET", manifest, "")
		}
	}
}

// TestRegistryCredentials sends tokens as passwords.
func TestRegistryCredentials(t *testing.T) {
	s, issuer := startWithAccess(t)
	installer := auth.Credential{Username: "any", Password: issuer.Token("installer")}
	host := strings.TrimPrefix(s.url, "http://")
	for password, accepted := range map[string]bool{installer.Password: true, "secret": false} {
		registry, err := remote.NewRegistry(host)
		if err != nil {
			t.Fatal(err)
		}
		registry.PlainHTTP = true
		registry.Client = &auth.Client{Client: s.client, Credential: auth.StaticCredential(host, auth.Credential{Username: "any", Password: password})}
		if err := registry.Ping(t.Context()); (err == nil) != accepted { // as helm registry login does
			t.Errorf("login: %v, want it accepted: %t", err, accepted)
		}
	}
	pull(t, s.repository("acme/edge-1", installer), "latest")
	for name, test := range map[string]struct {
		cluster    string
		credential auth.Credential
		want       string
	}{
		"another cluster": {"acme/edge-2", installer, "403"},
		"no credential":   {"acme/edge-1", auth.EmptyCredential, "basic credential not found"},
		"not a token":     {"acme/edge-1", auth.Credential{Username: "any", Password: "secret"}, "401"},
	} {
		_, err := s.repository(test.cluster, test.credential).Resolve(t.Context(), "latest")
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v, want %s", name, err, test.want)
		}
	}
	// Only the paths that Helm and registry clients read accept passwords.
	basic := "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte("any:"+issuer.Token("installer")))
	s.must(200, "GET", edge1URL+"/bundle", "", basic)
	s.must(401, "GET", edge1URL, "", basic)
}

// TestRegistrySignature looks up each artifact's signature as cosign does: by tag, and as a referrer.
func TestRegistrySignature(t *testing.T) {
	private, _, _ := accesstest.NewSigningKey(t)
	public := private.Public().(ed25519.PublicKey)
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.SigningKey = private })
	s.fleet()
	repo := s.repository("acme/edge-1", auth.EmptyCredential)
	for _, tag := range []string{"latest", "manifests"} {
		artifact, err := repo.Resolve(t.Context(), tag)
		if err != nil {
			t.Fatal(err)
		}
		m, _, text := pull(t, repo, strings.Replace(artifact.Digest.String(), ":", "-", 1)+".sig")
		diff(t, "signed text", parse(t, `{"critical":{"identity":{"docker-reference":"bundles/acme/edge-1"},"image":{"docker-manifest-digest":"`+artifact.Digest.String()+`"},
			"type":"cosign container image signature"},"optional":null}`), parse(t, text))
		signature, err := base64.StdEncoding.DecodeString(m.Layers[0].Annotations["dev.cosignproject.cosign/signature"])
		if err != nil || !ed25519.Verify(public, []byte(text), signature) {
			t.Errorf("%s: the signature is invalid: %v", tag, err)
		}
		for only, want := range map[string]int{"": 1, m.ArtifactType: 1, "other": 0} {
			var referrers []oci.Descriptor
			if err := repo.Referrers(t.Context(), artifact, only, func(page []oci.Descriptor) error {
				referrers = append(referrers, page...)
				return nil
			}); err != nil || len(referrers) != want {
				t.Errorf("%s has the referrers %v of type %q: %v", tag, referrers, only, err)
			}
		}
		diff(t, "subject", artifact.Digest, m.Subject.Digest)
	}
	unsigned := start(t)
	unsigned.fleet()
	diff(t, "unsigned", parse(t, `{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[]}`),
		unsigned.must(200, "GET", "/v2/bundles/acme/edge-1/referrers/sha256:00", "").decoded(t))
}
