// Package logstore stores the Raft log, term and vote on disk in a raft-boltdb file. It adds checksums and
// encryption, and handles a disk that fails, stalls or fills up.
package logstore
