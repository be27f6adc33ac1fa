package intentcmd

import (
	"testing"

	"github.com/meshwright/meshwright/intentapi/client"
)

func TestNeedsOtherService(t *testing.T) {
	for body, want := range map[string]bool{
		`{"spec":{"mirror":{"inbound":"shadow"}}}`:                    true,
		`{"spec":{"mirror":{"version":{"labels":{"version":"v2"}}}}}`: false,
		`{"spec":{}}`: false,
	} {
		if got := needsOtherService(client.Operation{Body: []byte(body)}); got != want {
			t.Errorf("%s: got %t, want %t", body, got, want)
		}
	}
}
