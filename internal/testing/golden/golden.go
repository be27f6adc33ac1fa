// Package golden compares test results with golden files.
package golden

import (
	"flag"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// Update is the -update flag, which makes tests rewrite their expected results.
var Update = flag.Bool("update", false, "rewrite the expected results in testdata and in the documentation")

// Check fails the test unless the file holds got. With -update it writes got to the file.
func Check(t testing.TB, file, got string) {
	t.Helper()
	if *Update {
		testfile.Write(t, file, got)
	}
	if diff := cmp.Diff(testfile.Read(t, file), got); diff != "" {
		t.Errorf("%s differs; if that is intended, run this test with -update (-want +got):\n%s", file, diff)
	}
}
