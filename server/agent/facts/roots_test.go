package facts

import (
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestRootHistory publishes a set of root certificates every hour and starts a pod under each set. The agent
// restarts at every step.
func TestRootHistory(t *testing.T) {
	for sets, want := range map[string]string{ // an x marks a pod with an old root
		"a a":                          "--",
		"a ab b":                       "---",
		"a b":                          "x-",
		"a b a":                        "-x-",
		"a b c":                        "xx-",
		"a" + strings.Repeat(" b", 15): strings.Repeat("-", 16), // all certificates were renewed
	} {
		file := &testfile.Memory{}
		var history *rootHistory
		var pods []*pod
		for i, set := range strings.Fields(sets) {
			now := epoch.Add(time.Duration(i) * time.Hour)
			history = loadRootHistory(file)
			if err := history.update(rootBundle{fingerprints: strings.Split(set, ""), writtenAt: now}, now); err != nil {
				t.Fatal(err)
			}
			pods = append(pods, &pod{proxyStartedAt: now.Add(time.Minute)})
		}
		got := ""
		for _, p := range pods {
			got += map[bool]string{true: "x", false: "-"}[history.hasOldRoot(p)]
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", sets, got, want)
		}
	}
}
