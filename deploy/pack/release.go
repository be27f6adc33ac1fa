package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

const product = "meshwright"

// packRelease writes the files of a release into a new directory, and returns the digest of its image.
// It reads the changelog, the license and the charts from the working directory.
func packRelease(paths []string, name, directory string) (string, error) {
	ref, err := parseReference(name)
	if err != nil {
		return "", err
	}
	changelog, err := os.ReadFile("CHANGELOG.md")
	if err != nil {
		return "", err
	}
	if !bytes.Contains(changelog, []byte("\n## "+ref.tag+"\n")) {
		return "", fmt.Errorf("CHANGELOG.md has no section for this release: add the heading \"## %s\"", ref.tag)
	}
	licenses, err := readLicenses(os.DirFS("."))
	if err != nil {
		return "", err
	}
	files, err := packCharts(ref)
	if err != nil {
		return "", err
	}
	platforms := map[string][]string{}
	for _, path := range slices.Sorted(slices.Values(paths)) {
		platforms[filepath.Dir(path)] = append(platforms[filepath.Dir(path)], path)
	}
	var images []v1.Image
	for _, dir := range slices.Sorted(maps.Keys(platforms)) {
		packed, image, err := packPlatform(platforms[dir], ref.tag, changelog, licenses)
		if err != nil {
			return "", err
		}
		files = append(files, packed...)
		if image != nil {
			images = append(images, image)
		}
	}
	if len(images) == 0 {
		return "", fmt.Errorf("the image requires a Linux program, but none was specified (got %s)", strings.Join(paths, ", "))
	}
	layout, digest, err := encodeLayout(ref, images...)
	if err != nil {
		return "", err
	}
	return digest.String(), writeWithChecksums(directory, append(files, newFile(product+"-"+ref.tag+"-image.tar", layout)))
}

// readLicenses returns the project's own license and notice files, such as LICENSE or LICENSE.md, if it has any.
func readLicenses(root fs.FS) (files []file, _ error) {
	for _, pattern := range []string{"LICENSE*", "NOTICE*"} {
		names, _ := fs.Glob(root, pattern) // it fails only for an invalid pattern
		for _, name := range names {
			content, err := fs.ReadFile(root, name)
			if err != nil {
				return nil, err
			}
			files = append(files, newFile(name, content))
		}
	}
	return files, nil
}

// packPlatform returns the archive of a platform's first program, and the SBOM of each program. For Linux, it also returns
// the image, which contains all programs.
func packPlatform(paths []string, version string, changelog []byte, licenses []file) (files []file, image v1.Image, err error) {
	programs, err := readPrograms(paths)
	if err != nil {
		return nil, nil, err
	}
	first := programs[0]
	platform := fmt.Sprintf("-%s-%s-%s", version, first.goos, first.goarch)

	var notices []file
	for _, p := range programs {
		dependencies, err := listDependencies(p)
		if err != nil {
			return nil, nil, err
		}
		sbom, err := encodeSBOM(p, version, dependencies)
		if err != nil {
			return nil, nil, err
		}
		suffix := strings.TrimPrefix(p.Name, first.Name) // such as -controller
		files = append(files, newFile(product+suffix+platform+".cdx.json", sbom))
		notices = append(notices, newFile("THIRD-PARTY-NOTICES"+suffix+".txt", encodeNotices(dependencies)))
	}

	name := product + platform
	encode := encodeTarGzip
	extension := ".tar.gz"
	if first.goos == "windows" {
		encode = encodeZip
		extension = ".zip"
	}
	var contents []file
	for _, f := range append([]file{first.file, newFile("CHANGELOG.md", changelog), notices[0]}, licenses...) {
		contents = append(contents, f.in(name))
	}
	archive, err := encode(contents)
	if err == nil && first.goos == "linux" {
		image, err = newImage(programs, version, slices.Concat(notices, licenses)...)
	}
	return append(files, newFile(name+extension, archive)), image, err
}

// writeWithChecksums writes files into a new directory. It writes SHA256SUMS, in sha256sum format, last, so a
// directory without that file is incomplete.
func writeWithChecksums(directory string, files []file) error {
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.Name, b.Name) })
	var sums []byte
	for _, f := range files {
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(f.content), f.Name)
	}
	if err := os.Mkdir(directory, 0o755); err != nil {
		return err
	}
	for _, f := range append(files, newFile("SHA256SUMS", sums)) {
		if err := os.WriteFile(filepath.Join(directory, f.Name), f.content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
