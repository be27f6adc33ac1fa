package contexts_test

import (
	"path/filepath"
	"testing"

	"github.com/meshwright/meshwright/cmd/internal/contexts"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// FuzzFile checks that a readable contexts file is still readable after it is rewritten.
func FuzzFile(f *testing.F) {
	f.Add("")
	f.Add("contexts: {a: null}")
	f.Add("current: a\ncontexts: {a: {server: 'https://a', session: {idToken: t, expiresAt: '2001-01-01T00:00:00Z'}}}")
	f.Fuzz(func(t *testing.T, text string) {
		file := contexts.File(testfile.Write(t, filepath.Join(t.TempDir(), "contexts.yaml"), text))
		before, err := file.Read()
		if err != nil || file.Update(t.Context(), func(*contexts.Set) error { return nil }) != nil {
			return
		}
		if after, err := file.Read(); err != nil || len(after.Contexts) != len(before.Contexts) {
			t.Errorf("after a write: %v, %v, want %v", after, err, before)
		}
	})
}
