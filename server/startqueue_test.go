package server

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// TestClustersTakeTurns checks that a cluster with many streams does not starve other clusters, that an idle
// stream loses its turn, and that a stream whose client has disconnected does not use a turn.
func TestClustersTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, start, turns := newStartQueue(1), time.Now(), make(chan string, 10)
		leaving, leave := context.WithCancel(t.Context())
		var streams sync.WaitGroup
		for _, cluster := range []intent.Path{"a", "a", "a", "a", "gone", "b", "c", "b"} {
			streams.Go(func() {
				ctx := t.Context()
				if cluster == "gone" {
					ctx = leaving
				}
				if _, err := q.wait(ctx, cluster); err == nil {
					turns <- fmt.Sprintf("%d:%s", time.Since(start)/maxTurn, cluster)
				}
			})
			synctest.Wait()
		}
		leave()
		streams.Wait()
		var got []string
		for len(turns) > 0 {
			got = append(got, <-turns)
		}
		diff(t, "turns", "0:a 1:a 2:b 3:c 4:a 5:b 6:a", strings.Join(got, " "))
		diff(t, "remembered clusters", 0, len(q.last))
	})
}
