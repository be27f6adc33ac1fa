package main

import (
	"archive/tar"
	"bytes"
	"debug/buildinfo"
	"fmt"
	"os"
	"path/filepath"
)

// program is a Go binary and its embedded build information.
type program struct {
	file
	path         string
	build        *buildinfo.BuildInfo
	goos, goarch string
	isStatic     bool
}

func readPrograms(paths []string) (programs []*program, _ error) {
	for _, path := range paths {
		p, err := readProgram(path)
		if err != nil {
			return nil, err
		}
		programs = append(programs, p)
	}
	return programs, nil
}

func readProgram(path string) (*program, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	build, err := buildinfo.Read(bytes.NewReader(content))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	p := &program{file: file{tar.Header{Name: filepath.Base(path), Mode: 0o755}, content}, path: path, build: build}
	p.goos = p.setting("GOOS")
	p.goarch = p.setting("GOARCH")
	p.isStatic = p.setting("CGO_ENABLED") == "0"
	return p, nil
}

// setting returns the value of a build variable or flag, or "" if key is not set.
func (p *program) setting(key string) string {
	for _, s := range p.build.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}
