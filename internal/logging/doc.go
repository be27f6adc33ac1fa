// Package logging keeps the program's log readable: it limits messages that
// repeat, turns the log lines of hashicorp's libraries into slog records, and adds the id
// of the trace that a record belongs to.
package logging
