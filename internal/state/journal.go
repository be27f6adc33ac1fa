package state

// A treeKey is a key in one of the trees that a rollout can change.
type treeKey struct {
	tree int // the index of a kind in AllKinds, indexTree or vipTree
	key  string
}

const (
	indexTree = -1
	vipTree   = -2
)

// A journal lists the keys that were written while rollouts were active. It tells how any two Sets with a
// common ancestor differ, even if one is the result of a dry run. It is not stored, and no result depends
// on it. The zero value records nothing.
type journal struct {
	last     *journalEntry
	stagings *stagingCache // is shared by all Sets whose journals have the same beginning
}

type journalEntry struct {
	treeKey
	earlier *journalEntry
	number  int // counts from 1
}

// maxJournalEntries limits the memory of a journal. A new journal stages each rollout once more.
const maxJournalEntries = 1 << 17

// renewJournal starts, continues or ends the journal of a Set that is being built.
func (s *Set) renewJournal() {
	switch {
	case !s.has(byActiveRollout, ""):
		s.journal = journal{}
	case s.journal.stagings == nil || s.journal.last.count() > maxJournalEntries:
		s.journal = journal{stagings: &stagingCache{byCombination: map[string]*staging{}}}
	}
}

func (e *journalEntry) count() int {
	if e == nil {
		return 0
	}
	return e.number
}

// add records that a key was written.
func (j *journal) add(key treeKey) {
	if j.stagings != nil {
		j.last = &journalEntry{key, j.last, j.last.count() + 1}
	}
}

// keysApart returns the keys that two journals have got since they were the same, unless these exceed a limit.
func (j journal) keysApart(other journal, limit int) (keys []treeKey, ok bool) {
	for a, b := j.last, other.last; a != b; a = a.earlier {
		if len(keys) == limit {
			return nil, false
		}
		if a.count() < b.count() {
			a, b = b, a
		}
		keys = append(keys, a.treeKey)
	}
	return keys, true
}
