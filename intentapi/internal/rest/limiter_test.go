package rest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

func newLimiters() *limiters { return &limiters{byKey: map[limiterKey]*limiter{}} }

func TestOnlyIdleLimitersAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newLimiters()
		all.get(limiterKey{name: "watching"})
		all.release(all.get(limiterKey{name: "idle"}))
		<-time.After(idleLimiterTime)
		all.release(all.get(limiterKey{name: "recent"}))
		<-time.After(time.Second)
		all.get(limiterKey{name: "new"})
		users := map[string]int{}
		for key, s := range all.byKey {
			users[key.name] = s.users
		}
		if diff := cmp.Diff(map[string]int{"watching": 1, "recent": 0, "new": 1}, users); diff != "" {
			t.Errorf("limiters (-want +got):\n%s", diff)
		}
	})
}
