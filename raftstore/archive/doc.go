// Package archive writes and reads the files that a store keeps beside its log: Raft snapshots and
// backups, both as one verified stream of a whole State, encrypted if there is a key.
package archive
