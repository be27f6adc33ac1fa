// Package archive writes and reads the files that a store keeps in addition to its log: Raft snapshots and
// backups. Both contain a whole State as one checksummed stream, which is encrypted if there is a key.
package archive
