// Command pack turns Go programs into a container image, or into the files of a release. It needs no
// container engine, and publishes nothing. `make image` and `make release` run it in the repository's root:
//
//	pack image -name registry.example/meshwright:1 -o bin/image.tar bin/meshwright
//	pack release -name registry.example/meshwright:0.1.0 -o bin/release bin/*-*/meshwright*
//
// An image contains the programs and an empty data directory. Its entry point is the first program. In a release, the
// programs in one directory belong to one platform. The tag in -name is the release's version.
// The output is reproducible: the same programs always produce the same bytes.
package main

import (
	"flag"
	"fmt"
	"os"
)

const usage = `usage: pack image -name REGISTRY/REPOSITORY:TAG -o FILE PROGRAM...
       pack release -name REGISTRY/REPOSITORY:VERSION -o DIRECTORY PROGRAM...`

func main() {
	name := flag.String("name", "", "The `name` of the image, as REGISTRY/REPOSITORY:TAG.")
	output := flag.String("o", "", "The `path` to write.")
	var command string
	if len(os.Args) > 1 {
		command = os.Args[1]
		_ = flag.CommandLine.Parse(os.Args[2:]) // Parse exits on error.
	}
	var digest string
	var err error
	switch {
	case command == "image" && *output != "" && flag.NArg() > 0:
		digest, err = packImage(flag.Args(), *name, *output)
	case command == "release" && *output != "" && flag.NArg() > 0:
		digest, err = packRelease(flag.Args(), *name, *output)
	default:
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(2)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "pack:", err)
		os.Exit(1)
	}
	fmt.Printf("%s has %s@%s\n", *output, *name, digest)
}

// packImage writes the archive of an image with the given programs, and returns the digest of the image.
func packImage(paths []string, name, output string) (string, error) {
	ref, err := parseReference(name)
	if err != nil {
		return "", err
	}
	programs, err := readPrograms(paths)
	if err != nil {
		return "", err
	}
	image, err := newImage(programs, ref.tag)
	if err != nil {
		return "", err
	}
	archive, digest, err := encodeLayout(ref, image)
	if err != nil {
		return "", err
	}
	return digest.String(), os.WriteFile(output, archive, 0o644)
}
