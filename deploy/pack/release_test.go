package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/validate"

	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// buildSample builds testdata/sample for the given platforms. Each platform needs its own build of the standard
// library.
func buildSample(t *testing.T, platforms ...string) (paths []string) {
	t.Helper()
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	for _, platform := range platforms {
		goos, goarch, _ := strings.Cut(platform, "/")
		dir := t.TempDir()
		cmd := exec.CommandContext(t.Context(), "go", "build", "-o", dir+"/", "./testdata/sample")
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos, "GOARCH="+goarch)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		paths = append(paths, testfile.Glob(t, dir+"/*")...)
	}
	return paths
}

// enterRepository changes to the repository's root directory, and returns the charts' version.
func enterRepository(t *testing.T) (version string) {
	t.Helper()
	t.Chdir("../..")
	_, rest, _ := strings.Cut(testfile.Read(t, "deploy/helm/meshwright/Chart.yaml"), "\nappVersion: ")
	return strings.Fields(rest)[0]
}

// unpack returns an archive's files, keyed by name.
func unpack(t *testing.T, path string) map[string]string {
	t.Helper()
	files, content := map[string]string{}, []byte(testfile.Read(t, path))
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
	}
	read := func(r io.Reader, err error) string {
		t.Helper()
		check(err)
		data, err := io.ReadAll(r)
		check(err)
		return string(data)
	}
	if strings.HasSuffix(path, ".zip") {
		r, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
		check(err)
		for _, f := range r.File {
			files[f.Name] = read(f.Open())
		}
		return files
	}
	if strings.HasSuffix(path, "gz") {
		content = []byte(read(gzip.NewReader(bytes.NewReader(content))))
	}
	for r := tar.NewReader(bytes.NewReader(content)); ; {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		check(err)
		files[header.Name] = read(r, nil)
	}
}

func checkEqual[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func TestRelease(t *testing.T) {
	programs := buildSample(t, "linux/amd64", "linux/arm64", "windows/amd64")
	version := enterRepository(t)
	first, dir := filepath.Join(t.TempDir(), "first"), filepath.Join(t.TempDir(), "second")
	for _, output := range []string{first, dir} {
		if _, err := packRelease(programs, "registry.example/mesh:"+version, output); err != nil {
			t.Fatal(err)
		}
	}
	name := "meshwright-" + version
	var sums string
	for _, file := range []string{
		name + "-image.tar", name + "-linux-amd64.cdx.json", name + "-linux-amd64.tar.gz", name + "-linux-arm64.cdx.json", name + "-linux-arm64.tar.gz",
		name + "-windows-amd64.cdx.json", name + "-windows-amd64.zip", name + ".tgz", "meshwright-agent-" + version + ".tgz",
		"meshwright-controller-" + version + ".tgz",
	} {
		sums += fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte(testfile.Read(t, filepath.Join(dir, file)))), file)
	}
	checkEqual(t, "the checksums", sums, testfile.Read(t, filepath.Join(dir, "SHA256SUMS")))
	checkEqual(t, "the checksums of another run", sums, testfile.Read(t, filepath.Join(first, "SHA256SUMS")))

	t.Run("archives", func(t *testing.T) {
		for i, archive := range []string{"-linux-amd64.tar.gz", "-linux-arm64.tar.gz", "-windows-amd64.zip"} {
			platform, _, _ := strings.Cut(archive, ".")
			files, within := unpack(t, filepath.Join(dir, name+archive)), name+platform+"/"
			program := within + filepath.Base(programs[i])
			checkEqual(t, archive, []string{within + "CHANGELOG.md", within + "THIRD-PARTY-NOTICES.txt", program}, slices.Sorted(maps.Keys(files)))
			if files[program] != testfile.Read(t, programs[i]) {
				t.Errorf("%s has another program", archive)
			}
			for _, want := range []string{"github.com/mitchellh/go-wordwrap@v1.0.1 (MIT)\n\n-------- LICENSE.md\n", "Mitchell Hashimoto", "The Go Authors"} {
				if !strings.Contains(files[within+"THIRD-PARTY-NOTICES.txt"], want) {
					t.Errorf("the notices in %s lack %q", archive, want)
				}
			}
		}
	})
	t.Run("SBOM", func(t *testing.T) {
		var bom cdx.BOM
		text := testfile.Read(t, filepath.Join(dir, name+"-linux-amd64.cdx.json"))
		if err := cdx.NewBOMDecoder(strings.NewReader(text), cdx.BOMFileFormatJSON).Decode(&bom); err != nil {
			t.Fatal(err)
		}
		got := []string{(*bom.Metadata.Component.Hashes)[0].Value}
		for _, c := range *bom.Components {
			got = append(got, c.Name+" "+(*c.Licenses)[0].License.ID)
		}
		hash := fmt.Sprintf("%x", sha256.Sum256([]byte(testfile.Read(t, programs[0]))))
		checkEqual(t, "the components", []string{hash, "github.com/mitchellh/go-wordwrap MIT", "stdlib BSD-3-Clause"}, got)
	})
	t.Run("charts", func(t *testing.T) {
		for _, chart := range []string{"meshwright", "meshwright-agent", "meshwright-controller"} {
			if values := unpack(t, filepath.Join(dir, chart+"-"+version+".tgz"))[chart+"/values.yaml"]; !strings.Contains(values, "  repository: registry.example/mesh\n") {
				t.Errorf("the chart %s does not name the release's image:\n%s", chart, values)
			}
		}
	})
	t.Run("image", func(t *testing.T) {
		checkEqual(t, "the platforms", []string{"linux/amd64", "linux/arm64"}, readPlatforms(t, filepath.Join(dir, name+"-image.tar")))
	})
}

func TestReleaseContainsLicense(t *testing.T) {
	licenses, err := readLicenses(fstest.MapFS{"LICENSE": {Data: []byte("terms")}, "NOTICE.md": {}, "README.md": {}})
	if err != nil {
		t.Fatal(err)
	}
	files, _, err := packPlatform(buildSample(t, "linux/amd64"), "1", nil, licenses)
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "release")
	if err := writeWithChecksums(dir, files); err != nil {
		t.Fatal(err)
	}

	const name = "meshwright-1-linux-amd64"
	contents := unpack(t, filepath.Join(dir, name+".tar.gz"))
	want := []string{name + "/CHANGELOG.md", name + "/LICENSE", name + "/NOTICE.md", name + "/THIRD-PARTY-NOTICES.txt", name + "/sample"}
	checkEqual(t, "the files", want, slices.Sorted(maps.Keys(contents)))
	checkEqual(t, "the license", "terms", contents[name+"/LICENSE"])
}

// readPlatforms returns the platforms of the images in an archive, which must be complete.
func readPlatforms(t *testing.T, archive string) (platforms []string) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	check(os.MkdirAll(filepath.Join(dir, "blobs/sha256"), 0o755))
	for name, content := range unpack(t, archive) {
		testfile.Write(t, filepath.Join(dir, name), content)
	}
	top, err := layout.ImageIndexFromPath(dir)
	check(err)
	names, err := top.IndexManifest()
	check(err)
	index, err := top.ImageIndex(names.Manifests[0].Digest)
	check(err)
	check(validate.Index(index))
	images, err := index.IndexManifest()
	check(err)
	for _, image := range images.Manifests {
		platforms = append(platforms, image.Platform.String())
	}
	return platforms
}

func TestReleaseRejections(t *testing.T) {
	programs := buildSample(t, "windows/amd64")
	version := enterRepository(t)
	for tag, want := range map[string]string{
		"99.0.0": `CHANGELOG.md has no section for this release: add the heading "## 99.0.0"`,
		version:  "the image requires a Linux program, but none was specified (got " + programs[0] + ")",
	} {
		_, err := packRelease(programs, "localhost/meshwright:"+tag, filepath.Join(t.TempDir(), "release"))
		checkEqual(t, "the error", want, fmt.Sprint(err))
	}
	_, err := packCharts(reference{"localhost/meshwright", "99.0.0"})
	checkEqual(t, "the error", "deploy/helm/meshwright: the chart version does not match the release: set version and appVersion in Chart.yaml to 99.0.0", fmt.Sprint(err))

	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "LICENSE"), "All rights are reserved.")
	err = (&dependency{path: "example.com/closed", version: "v1.0.0"}).readNotices(dir, []string{dir})
	checkEqual(t, "the error", "example.com/closed v1.0.0 has no recognized license and cannot be included in a release: use a different module", fmt.Sprint(err))
}

func TestSwaggerUIIsNamed(t *testing.T) {
	const module = "github.com/swaggest/swgui"
	version := embeddedPackages[module].version
	script, err := openapi.Assets["swagger-ui-bundle.js"].Read()
	if err != nil || !bytes.Contains(script, []byte(`"`+version+`"`)) {
		t.Errorf("the embedded Swagger UI is not release %s: update embeddedPackages (%v)", version, err)
	}

	dependencies := []dependency{{path: module}}
	sbom, err := encodeSBOM(&program{build: &debug.BuildInfo{}}, "1.0.0", dependencies)
	if err != nil || !bytes.Contains(sbom, []byte("pkg:npm/swagger-ui-dist@"+version)) {
		t.Errorf("the SBOM lacks Swagger UI (%v): %s", err, sbom)
	}
	if notices := encodeNotices(dependencies); !bytes.Contains(notices, []byte("Swagger UI "+version)) {
		t.Errorf("the notices lack Swagger UI: %s", notices)
	}
}
