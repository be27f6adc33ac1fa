// Package timeline tracks which writes a store contains, and uses that to decide whether a cluster applies an
// update. Agents and installers both use [Decide].
//
// The term comes from PostgreSQL. A timeline is one sequence of writes. A new store starts a timeline. So do a
// recovery and a restore of another store's backup, because the writes made after the backup, or held only by
// the lost members, are no longer part of the store. A revision is meaningful only together with its timeline.
package timeline
