//go:build manual

package traffic

import (
	"testing"
	"time"
)

// TestSilentLinkFigures checks the figures that docs/reference/failover.md gives for a link that drops packets.
func TestSilentLinkFigures(t *testing.T) {
	t.Parallel()
	if got := cutLinkUnderCalls(t, 125*time.Second); got.longest > 35*time.Second || got.failed*1000 > got.calls || got.waitingShare > 0.1 {
		t.Error("want no call over 35s, at most one failed call in a thousand, and at most 10% of waiting")
	}
}
