package clusters

import (
	"encoding/json"
	"strings"
	"testing"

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
