package rest

import (
	"testing"

	"k8s.io/apimachinery/pkg/labels"
)

// FuzzToken checks that DecodePageToken accepts only tokens produced by encodePageToken.
func FuzzToken(f *testing.F) {
	f.Add(encodePageToken("edge-1"))
	f.Add("MTpfXw")
	f.Add("MTp0Z0\n0")
	f.Fuzz(func(t *testing.T, token string) {
		if name, ok := DecodePageToken(token); ok && encodePageToken(name) != token {
			t.Fatalf("%q is a token of %q, whose token is %q", token, name, encodePageToken(name))
		}
	})
}

// FuzzLabelSelector checks that no selector causes a panic.
func FuzzLabelSelector(f *testing.F) {
	for _, s := range []string{"a=b", "a in (b,c),!d", "a notin (b)", "a>1", ",", "a in ("} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if selector, err := labels.Parse(text); err == nil {
			selector.Matches(labels.Set{"a": "b"})
		}
	})
}
