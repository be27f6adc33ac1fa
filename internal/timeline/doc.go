// Package timeline tells which writes a store has, and decides by that whether an edge applies an
// update. Agents and installers use the same function, [Decide].
//
// The word is PostgreSQL's. A timeline is one sequence of writes. A new store starts one, and so do
// a restore of another store's backup and a recovery, because the writes after the backup, or those of the lost members, are
// not part of the store any more. A revision means something only together with its timeline.
package timeline
