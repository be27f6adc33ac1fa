package clusters

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
)

func TestLongTextsAreTruncated(t *testing.T) {
	tr := newTracker(newStore(t, map[string][]string{"a": nil}))
	long := strings.Repeat("x", 1<<20)
	c := tr.Connect(clusterA, response.Peer{SNI: long, Authority: long})
	c.Identify(long, long)
	c.Sent(virtualServices, "v1", 1)
	c.Rejected(virtualServices, long, long)
	text, err := json.Marshal(tr.Status(clusterA))
	if err != nil || len(text) > 16<<10 {
		t.Errorf("the status has %d bytes, error %v", len(text), err)
	}
}

func TestTextsAreSanitized(t *testing.T) {
	status := func(name, message string) any {
		tr := newTracker(newStore(t, map[string][]string{"a": nil}))
		c := tr.Connect(clusterA, response.Peer{SNI: name, Authority: name})
		c.Identify(name, name)
		c.Sent(virtualServices, "v1", 1)
		c.Rejected(virtualServices, name, message)
		return tr.Status(clusterA)
	}
	got, want := status("\x1b[2J", "first\nsecond\x1b[2J"), status(field.InvalidName, "first; second?[2J")
	if diff := cmp.Diff(want, got, cmpopts.IgnoreTypes(time.Time{})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
