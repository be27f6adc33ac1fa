// Package logstore keeps raft's log, term and vote on the disk: in a raft-boltdb
// file, with checksums and encryption, and with an answer to a disk that fails,
// stalls or is full.
package logstore
