// Package backoff provides the pauses between the attempts of an operation that fails.
package backoff
