package logging

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/hashicorp/go-hclog"
)

// raftLogger turns the log lines of hashicorp/raft into slog records. It drops
// debug and trace lines, which are for raft's own developers.
type raftLogger struct {
	hclog.Logger // a null logger, for the methods that raft does not call
	log          *slog.Logger
	limiter      *Limiter
}

// routineMessages are warnings and errors of raft that are part of normal
// operation: they appear whenever a member joins, leaves or falls behind.
var routineMessages = map[string]bool{
	"no known peers, aborting election":                         true,
	"failed to get previous log":                                true,
	"appendEntries rejected, sending older logs":                true,
	"failed to accept connection":                               true, // the transport closes its streams before raft does
	"failed to flush response":                                  true,
	"failed to decode incoming command":                         true,
	"target does not support pre-vote RPC, treating as granted": true,
}

// NewRaftLogger returns the logger for hashicorp/raft. Raft repeats a warning about
// an unreachable peer several times a second; the logger writes it once a minute.
//
// Raft's attributes are nested under the key details, because its keys, such as time, collide with the program's keys.
func NewRaftLogger(log *slog.Logger) hclog.Logger {
	return &raftLogger{Logger: hclog.NewNullLogger(), log: log.WithGroup("details"), limiter: NewLimiter(time.Minute, 1000)}
}

// Log writes one raft log line as a slog record.
func (l *raftLogger) Log(level hclog.Level, msg string, args ...any) {
	var to slog.Level
	switch level {
	case hclog.Info:
		to = slog.LevelInfo
	case hclog.Warn:
		to = slog.LevelWarn
	case hclog.Error:
		to = slog.LevelError
	default:
		return
	}
	if !l.log.Enabled(context.Background(), to) || routineMessages[msg] {
		return
	}
	attrs := slogArgs(args)
	if peer := findPeer(attrs); peer != "" && to > slog.LevelInfo && !l.limiter.Allow(msg+" "+peer) {
		return
	}
	l.log.Log(context.Background(), to, msg, attrs...)
}

// findPeer returns the peer that a line is about, or "".
func findPeer(args []any) string {
	for i := 0; i+1 < len(args); i += 2 {
		switch args[i] {
		case "peer", "server-id", "target", "from", "candidate":
			return fmt.Sprint(args[i+1])
		}
	}
	return ""
}

// slogArgs converts all values to strings, as raft would format them. Raft uses keys such as from for both numbers and
// addresses, and log collectors drop a line in which a key changes its JSON type.
func slogArgs(args []any) []any {
	out := make([]any, len(args))
	for i, arg := range args {
		if format, ok := arg.(hclog.Format); ok && len(format) > 0 {
			arg = fmt.Sprintf(fmt.Sprint(format[0]), format[1:]...)
		}
		out[i] = fmt.Sprint(arg)
	}
	return out
}

func (l *raftLogger) Trace(string, ...any)           {}
func (l *raftLogger) Debug(string, ...any)           {}
func (l *raftLogger) Info(msg string, args ...any)   { l.Log(hclog.Info, msg, args...) }
func (l *raftLogger) Warn(msg string, args ...any)   { l.Log(hclog.Warn, msg, args...) }
func (l *raftLogger) Error(msg string, args ...any)  { l.Log(hclog.Error, msg, args...) }
func (l *raftLogger) IsInfo() bool                   { return true }
func (l *raftLogger) IsWarn() bool                   { return true }
func (l *raftLogger) IsError() bool                  { return true }
func (l *raftLogger) Named(string) hclog.Logger      { return l }
func (l *raftLogger) ResetNamed(string) hclog.Logger { return l }

func (l *raftLogger) With(args ...any) hclog.Logger {
	return &raftLogger{Logger: l.Logger, log: l.log.With(slogArgs(args)...), limiter: l.limiter}
}
