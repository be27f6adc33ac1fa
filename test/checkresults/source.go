package main

import (
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// manualConstraint marks a file whose tests CI does not run. Other build constraints do not exempt a file,
// because a test that no target compiles never runs.
const manualConstraint = "//go:build manual"

var (
	testName   = regexp.MustCompile(`^(Test|Fuzz)(\P{Ll}|$)`)
	moduleLine = regexp.MustCompile(`(?m)^module\s+(\S+)`)
)

// findTests returns the tests in the source files of all modules below a folder.
func findTests(root string) ([]testID, error) {
	var tests []testID
	importPaths := map[string]string{} // by directory
	source := os.DirFS(root)
	err := fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && isIgnoredFolder(entry.Name()):
			return fs.SkipDir
		case entry.IsDir():
			importPaths[name] = path.Join(importPaths[path.Dir(name)], entry.Name())
			if text, err := fs.ReadFile(source, path.Join(name, "go.mod")); err == nil {
				module := moduleLine.FindSubmatch(text)
				if module == nil {
					return fmt.Errorf("%s/go.mod names no module", name)
				}
				importPaths[name] = string(module[1])
			}
		case strings.HasSuffix(name, "_test.go"):
			functions, err := testsInFile(filepath.Join(root, name))
			for _, function := range functions {
				tests = append(tests, testID{Package: importPaths[path.Dir(name)], Test: function})
			}
			return err
		}
		return nil
	})
	return tests, err
}

// isIgnoredFolder reports whether a directory with this name cannot contain any of the repository's packages.
func isIgnoredFolder(name string) bool {
	return name == "testdata" || name == "node_modules" || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
}

// testsInFile returns the names of the functions that go test would run.
func testsInFile(name string) ([]string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	for _, group := range file.Comments {
		if group.Pos() < file.Package && slices.ContainsFunc(group.List, func(c *ast.Comment) bool { return c.Text == manualConstraint }) {
			return nil, nil
		}
	}
	var names []string
	for _, declaration := range file.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name != "TestMain" && testName.MatchString(f.Name.Name) {
			names = append(names, f.Name.Name)
		}
	}
	for _, example := range doc.Examples(file) {
		if example.Output != "" || example.EmptyOutput { // other examples are only compiled
			names = append(names, "Example"+example.Name)
		}
	}
	return names, nil
}
