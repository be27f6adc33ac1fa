package access_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/access"
)

// FuzzJoinToken checks that a token's pin is valid for use in ALPN, and that neither the pin nor the cluster
// name affects the hash under which the token is stored.
func FuzzJoinToken(f *testing.F) {
	pin := strings.Repeat("0f", 16)
	for _, token := range []string{"", ":", "acme/shop-1/SECRET", "acme/shop-1/SECRET:" + pin, "acme/*/SECRET:x", "a/b/c/d::"} {
		f.Add(token)
	}
	f.Fuzz(func(t *testing.T, token string) {
		if got := access.PinOf(token); got != "" && len(got) != len(pin) {
			t.Errorf("the pin is %q", got)
		}
		bare, _, _ := strings.Cut(token, ":")
		cluster, hash := access.ParseJoinToken(token)
		if otherCluster, otherHash := access.ParseJoinToken(bare + ":" + pin); otherCluster != cluster || otherHash != hash {
			t.Errorf("with another pin the token is for %q, and was for %q", otherCluster, cluster)
		}
		if cluster == "" {
			return
		}
		_, shared := access.ParseSharedToken(token)
		if _, other := access.ParseSharedToken(strings.Replace(token, "/"+cluster.Name()+"/", "/other/", 1)); other != shared {
			t.Error("the hash of a shared token depends on the cluster")
		}
	})
}
