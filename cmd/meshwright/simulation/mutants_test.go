//go:build manual

package simulation

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// A mutant is a fault injected into the code, by inserting statements after one line of a file.
type mutant struct {
	name, file, line, fault string
	failures                []string // the simulation must report one of these
}

const (
	decisionFile = "server/agent/decision.go"
	decisionLine = "err := timeline.Decide(have, offered, effect)"
)

var mutants = []mutant{
	{
		"an agent holds a write that deletes most policies", decisionFile, decisionLine, `
		deleted, had := 0, old.snap.Resources(resource.AuthorizationPolicy)
		for o := range had.All() {
			if next.snap.Resources(resource.AuthorizationPolicy).Get(o.FullName()) == nil {
				deleted++
			}
		}
		if err == nil && have.Timeline.ID == offered.Timeline.ID && deleted > 10 && 2*deleted > had.Len() {
			err = timeline.ErrNoWrite
		}`,
		[]string{undelivered, needlessFailure},
	},
	{
		"an agent follows an unrelated store", decisionFile, decisionLine, `
		if errors.Is(err, timeline.ErrUnrelated) {
			err = nil
		}`,
		[]string{unaskedLoss, unaskedGain},
	},
	{
		"an agent goes back to an old backup", decisionFile, decisionLine, `
		if errors.Is(err, timeline.ErrLostWrites) {
			err = nil
		}`,
		[]string{unaskedGain, unaskedLoss},
	},
	{
		"an agent returns to a replaced store", decisionFile, decisionLine, `
		if errors.Is(err, timeline.ErrReplaced) {
			err = nil
		}`,
		[]string{unaskedGain, unaskedLoss, undelivered},
	},
}

// TestMutants checks that the histories that CI runs detect each fault. It uses a compiler overlay, so it
// modifies no source files.
func TestMutants(t *testing.T) {
	for _, m := range mutants {
		t.Run(m.name, func(t *testing.T) {
			path, err := filepath.Abs(filepath.Join("../../..", m.file))
			if err != nil {
				t.Fatal(err)
			}
			code := testfile.Read(t, path)
			if strings.Count(code, m.line+"\n") != 1 {
				t.Fatalf("%s must have the line %q once: adapt the mutant to the code", m.file, m.line)
			}
			dir := t.TempDir()
			changed, overlay := filepath.Join(dir, "mutant.go"), filepath.Join(dir, "overlay.json")
			replacements, err := json.Marshal(map[string]any{"Replace": map[string]string{path: changed}})
			if err != nil {
				t.Fatal(err)
			}
			testfile.Write(t, changed, strings.Replace(code, m.line+"\n", m.line+m.fault+"\n", 1))
			testfile.Write(t, overlay, string(replacements))
			cmd := exec.CommandContext(t.Context(), "go", "test", "-overlay", overlay, "-vet=off", "-count=1", "-cpu=1", "-timeout=0", ".", "-histories=1000")
			cmd.Env = append(os.Environ(), "RAPID_SEED=1")
			out, err := cmd.CombinedOutput()
			if !regexp.MustCompile(`history \d+ fails: (` + strings.Join(m.failures, "|") + `)`).Match(out) {
				t.Errorf("the simulation has not found the fault: %v", err)
			}
			t.Logf("\n%s", out)
		})
	}
}
