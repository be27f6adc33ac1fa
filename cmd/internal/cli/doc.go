// Package cli contains the code that meshwright's commands share: connection flags (connection.go, context.go),
// reading flags from environment variables (environment.go) and from a file (settings.go), resolving arguments
// to objects (resolver.go), output formats and tables (output.go), printing the effects of a write
// (callchange.go, preview.go), help, and exit codes.
package cli
