// Package atomicfile replaces files so that a reader finds the old content or the new one, also
// after a crash or a power failure.
package atomicfile
