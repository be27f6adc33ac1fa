package lint

import "testing"

func TestPublicSuffix(t *testing.T) {
	for host, want := range map[string]string{
		"catalog.shop.global":            "global",
		"global":                         "global",
		"catalog.shop.co.uk":             "co.uk",
		"catalog.shop.github.io":         "github.io",
		"catalog.notexample.com":         "com",
		"catalog.shop.mesh.internal":     "",
		"catalog.shop.svc.cluster.local": "",
		"catalog.example":                "",
		"catalog.example.com":            "",
		"catalog.home.arpa":              "",
	} {
		if got := PublicSuffix(host); got != want {
			t.Errorf("PublicSuffix(%q) = %q, want %q", host, got, want)
		}
	}
}
