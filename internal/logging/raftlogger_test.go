package logging

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"
)

func TestRaftLogger(t *testing.T) {
	var b bytes.Buffer
	drop := func(groups []string, a slog.Attr) slog.Attr {
		if len(groups) == 0 && a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	l := NewRaftLogger(slog.New(slog.NewJSONHandler(&b, &slog.HandlerOptions{Level: slog.LevelDebug, ReplaceAttr: drop})))
	l.Trace("noise")
	l.Debug("noise")
	l.Info("initial configuration", "servers", hclog.Fmt("%+v", []int{1, 2}))
	l.Named("sub").With("id", uint64(7)).Warn("slow", "time", time.Second, "what", struct{ A int }{1})
	l.Error("failed", "error", errors.New("no disk"))
	for range 3 {
		l.Error("failed to heartbeat to", "peer", "a", "error", errors.New("away"))
		l.Warn("failed to get previous log", "previous-index", 7)
	}
	l.Error("failed to heartbeat to", "peer", "b")
	want := []string{
		`{"level":"INFO","msg":"initial configuration","details":{"servers":"[1 2]"}}`,
		`{"level":"WARN","msg":"slow","details":{"id":"7","time":"1s","what":"{1}"}}`,
		`{"level":"ERROR","msg":"failed","details":{"error":"no disk"}}`,
		`{"level":"ERROR","msg":"failed to heartbeat to","details":{"peer":"a","error":"away"}}`,
		`{"level":"ERROR","msg":"failed to heartbeat to","details":{"peer":"b"}}`,
	}
	if diff := cmp.Diff(want, strings.Split(strings.TrimSpace(b.String()), "\n")); diff != "" {
		t.Errorf("log (-want +got):\n%s", diff)
	}
}
