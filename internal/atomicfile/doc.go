// Package atomicfile replaces files atomically, so that a reader sees either the old or the new content, even
// after a crash or a power failure.
package atomicfile
