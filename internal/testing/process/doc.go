// Package process runs programs for tests. It allocates ports, captures logs, and kills the programs when the
// test ends.
package process
