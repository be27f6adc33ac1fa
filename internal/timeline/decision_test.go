package timeline

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
)

func TestDecide(t *testing.T) {
	first, other := Timeline{ID: "first"}, Timeline{ID: "other"}
	fork := func(from Timeline, at intent.Revision, id string) Timeline { return from.Fork(at, id, 100, from) }
	at := func(t Timeline, revision intent.Revision) Position {
		return Position{Timeline: t, Revision: revision, Changed: revision}
	}
	offered := func(p Position, second int64) Position {
		p.At = time.Unix(second, 0)
		return p
	}
	accepted := func(p Position, second int64) Position {
		p.Accepted = time.Unix(second, 0)
		return offered(p, second)
	}
	cluster := offered(Position{Timeline: first, Revision: 20, Changed: 10}, 1)
	restored := fork(first, 9, "restored")
	returned := cluster.MoveTo(accepted(at(other, 5), 4)).MoveTo(accepted(cluster, 2)) // the second hub's clock is behind
	reconnected := cluster.MoveTo(offered(Position{Timeline: first, Revision: 25, Changed: 10}, 5))
	written := cluster.MoveTo(offered(at(first, 21), 5))
	recovered := cluster.MoveTo(offered(Position{Timeline: fork(first, 20, "recovered"), Revision: 100, Changed: 10}, 5))
	for name, test := range map[string]struct {
		have, next Position
		effect     Effect
		want       error
	}{
		"first configuration":             {Position{}, at(other, 1), Changes, nil},
		"a write empties the cluster":     {cluster, at(first, 21), Empties, nil},
		"an upgrade renames objects":      {cluster, at(first, 20), Changes, nil},
		"emptied without a write":         {cluster, at(first, 20), Empties, ErrNoWrite},
		"lagging hub":                     {cluster, accepted(at(first, 19), 5), ChangesNothing, ErrBehind},
		"another store":                   {cluster, at(other, 1000), Changes, ErrUnrelated},
		"another store, equal":            {cluster, at(other, 1), ChangesNothing, nil},
		"another store, accepted":         {cluster, accepted(at(other, 3), 3), Empties, nil},
		"backup with the last change":     {cluster, at(fork(first, 10, "restored"), 100), Empties, nil},
		"backup without it":               {cluster, at(restored, 100), Changes, ErrLostWrites},
		"recovered after that restore":    {cluster, at(fork(restored, 150, "recovered"), 200), Changes, ErrLostWrites},
		"recovered twice":                 {cluster, at(fork(fork(first, 20, "a"), 150, "b"), 200), Changes, nil},
		"sibling":                         {at(restored, 120), at(fork(first, 9, "sibling"), 500), Changes, ErrLostWrites},
		"backup of another store":         {cluster, at(other.Fork(500, "restored", 600, first), 600), Changes, ErrLostWrites},
		"predecessor":                     {at(restored, 100), accepted(at(first, 500), 400), ChangesNothing, ErrReplaced},
		"acceptance that was used before": {returned, accepted(at(other, 9), 4), Changes, ErrUnrelated},
		"accepted once more":              {returned, accepted(at(other, 9), 9), Changes, nil},
		"accepted before a reconnect":     {reconnected, accepted(at(restored, 101), 3), Changes, nil},
		"accepted before a write":         {written, accepted(at(other, 3), 3), Empties, ErrUnrelated},
		"accepted before a recovery":      {recovered, accepted(at(restored, 101), 3), Changes, ErrLostWrites},
	} {
		if err := Decide(test.have, test.next, test.effect); !errors.Is(err, test.want) {
			t.Errorf("%s: %v, want %v", name, err, test.want)
		}
	}
}

// TestManyForks checks that a timeline stays small, and keeps the newest ancestors.
func TestManyForks(t *testing.T) {
	line := Timeline{ID: "0"}
	for i := range intent.Revision(20) {
		line = line.Fork(i, fmt.Sprint(i+1), i+1, line)
	}
	want := []Point{{"19", 19}, {"18", 18}, {"17", 17}, {"16", 16}, {"15", 15}, {"14", 14}, {"13", 13}, {"12", 12}}
	if diff := cmp.Diff(want, line.Ancestors); diff != "" {
		t.Errorf("the ancestors (-want +got):\n%s", diff)
	}
}

// FuzzParsePosition checks that the input is either rejected or parsed as a position that can be formatted
// again.
func FuzzParsePosition(f *testing.F) {
	f.Add(`{"timeline":{"id":"b","start":9,"ancestors":[{"timeline":"a","revision":7}]},"revision":10,"changed":9,"at":"2026-01-01T10:00:00Z"}`)
	f.Add("7 0f1e")
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParsePosition(text)
		if err != nil {
			return
		}
		if again, err := ParsePosition(p.String()); err != nil || again.String() != p.String() {
			t.Errorf("%s becomes %s, %v", p, again, err)
		}
	})
}
