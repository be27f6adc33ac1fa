// Package logging keeps the program's log readable. It rate-limits repeated messages, converts log lines from
// HashiCorp's libraries to slog records, and adds trace IDs to records.
package logging
