package node

import (
	"strings"
	"testing"
)

// TestConsole checks that the console is served beside the API.
func TestConsole(t *testing.T) {
	n := start(t, testConfig(t))
	for path, want := range map[string]string{"/": "<title>Meshwright", "/ui/activity": "<title>Meshwright", "/v2/caller": `{"roles":[{"role":"admin"}]}`, "/uix": "there is no such path"} {
		if _, body := call(t, n, "GET", path, ""); !strings.Contains(body, want) {
			t.Errorf("GET %s: %s, want %s", path, body, want)
		}
	}
}
