package bundle

import (
	"strings"
	"testing"
)

func TestSizedLRU(t *testing.T) {
	c := newSizedLRU[string](10_000, func(size int) int { return size - entryOverhead })
	for _, step := range []struct {
		key  string
		size int // 0 reads the key
		want string
	}{
		{"a", 4000, "a"},
		{"b", 4000, "a b"},
		{"b", 6000, "a b"},
		{"a", 0, "b a"},
		{"c", 1000, "a c"},
		{"c", 10_001, "a"},
		{"d", 6000, "a d"},
		{"e", 10_000, "e"},
	} {
		if step.size == 0 {
			c.get(step.key)
		} else {
			c.put(step.key, step.size)
		}
		if got := strings.Join(c.values.Keys(), " "); got != step.want {
			t.Fatalf("after %+v, the keys are %q", step, got)
		}
	}
}
