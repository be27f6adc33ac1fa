// Command checkresults fails if any test in the repository did not pass in at least one recorded run, for
// example because it was always skipped or no make target selected it.
//
//	checkresults REPOSITORY RESULTS
//
// RESULTS is a directory of files that contain go test -json output. The command checks all Test, Fuzz and
// Example functions of all modules in REPOSITORY, and the subtests that appear in the results. Only files with
// the line "//go:build manual" are exempt.
package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// testID identifies a test or a subtest, by the names that go test -json uses.
type testID struct{ Package, Test string }

func main() {
	if len(os.Args) != 3 || os.Args[2] == "" {
		fmt.Fprintln(os.Stderr, "usage: checkresults REPOSITORY RESULTS")
		os.Exit(2)
	}
	if err := check(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "checkresults:", err)
		os.Exit(1)
	}
	fmt.Println("Each test has passed in at least one target.")
}

// check returns an error that lists the tests that have not passed.
func check(repository, resultsDir string) error {
	declared, err := findTests(repository)
	if err != nil {
		return err
	}
	results, err := readResults(resultsDir)
	if err != nil {
		return err
	}
	for _, id := range declared {
		if results[id] == "" {
			results[id] = notSelected
		}
	}
	maps.DeleteFunc(results, func(_ testID, r result) bool { return r == passed })
	if len(results) == 0 {
		return nil
	}
	var lines []string
	for id, r := range results {
		lines = append(lines, fmt.Sprintf("  %s %s: %s", id.Package, id.Test, r))
	}
	slices.Sort(lines)
	return fmt.Errorf("these tests have passed in no target:\n%s\nRun each in a target of make test-all, or give its file the line %q and a target of its own",
		strings.Join(lines, "\n"), manualConstraint)
}
