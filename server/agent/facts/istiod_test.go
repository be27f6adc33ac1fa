package facts

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/server/agent/istiod"
)

// TestIstiodDown observes istiod every 20 seconds. TestReplicas in server/agent covers [Reader.IstiodPods].
func TestIstiodDown(t *testing.T) {
	for steps, want := range map[string]string{
		"ready none none none ready":      "false false true true false", // scaled to zero
		"ready none starting ready":       "false false false false",     // replaced
		"starting starting starting":      "false false false",
		"ready crashing crashing":         "false false true",
		"none none none":                  "false false true", // the agent is installed first
		"connected connected connected":   "false false false",
		"unseen unseen unseen":            "false false false", // a vendor runs it elsewhere
		"responds responds responds none": "false false false false",
	} {
		r, now := &Reader{}, epoch
		var got []string
		for step := range strings.FieldsSeq(steps) {
			pods := map[string][]*pod{"ready": {{}, {isReady: true}}, "starting": {{startingUntil: now.Add(time.Second)}}, "crashing": {{}}}[step]
			seen := map[string]istiod.Observation{"connected": {IsConnected: true}, "unseen": {IsBlind: true}, "responds": {Meshes: []istiod.MeshConfig{{}}}}[step]
			got = append(got, strconv.FormatBool(r.isIstiodDown(pods, seen, now)))
			now = now.Add(20 * time.Second)
		}
		if got := strings.Join(got, " "); got != want {
			t.Errorf("%s: got %q, want %q", steps, got, want)
		}
	}
}
