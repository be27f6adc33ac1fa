package logging

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestLimiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLimiter(time.Minute, 2)
		for _, step := range []struct {
			after time.Duration
			key   string
			want  bool
		}{
			{0, "a", true},
			{0, "a", false},
			{30 * time.Second, "b", true},
			{0, "c", false}, // the limiter already tracks two keys
			{30 * time.Second, "c", true},
			{0, "a", false},                // c has replaced a
			{29 * time.Second, "b", false}, // less than a minute since b was allowed
			{time.Minute, "b", true},
		} {
			time.Sleep(step.after)
			if got := l.Allow(step.key); got != step.want {
				t.Errorf("%s: Allow(%q) = %t", time.Now().Format(time.TimeOnly), step.key, got)
			}
		}
	})
}
