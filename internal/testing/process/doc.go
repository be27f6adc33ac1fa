// Package process runs programs for tests: it finds ports for them, keeps their logs, and kills
// them when the test ends.
package process
