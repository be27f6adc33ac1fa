// Package backoff provides exponential backoff for retrying failed operations.
package backoff
