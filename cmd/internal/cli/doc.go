// Package cli holds what the commands of meshwright share: the flags that name a server
// (connection.go), flags from the environment and from a file (settings.go), formats and
// tables (output.go), what a write did or would do (changes.go), help, and exit codes.
package cli
