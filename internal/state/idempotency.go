package state

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
)

// MaxIdempotencyKeys is how many commands with an idempotency key the store
// remembers. If a command is sent again after that many others, it is applied
// again.
const MaxIdempotencyKeys = 10_000

// MaxIdempotencyKeyBytes limits the length of a command's ID.
const MaxIdempotencyKeyBytes = 200

// appliedCommand is the store's record of a command with an idempotency
// key: enough to recognize the same command, and to give the same answer.
type appliedCommand struct {
	Seq      uint64 // order in which the commands were applied; not stored, because the records have this order
	Digest   string
	Revision intent.Revision
	Effects  string // the first letter of the effect of each operation
}

// effects maps the first letter of each effect to it.
var effects = map[byte]intent.Effect{'c': intent.Created, 'r': intent.Replaced, 'u': intent.Unchanged, 'd': intent.Deleted}

// digest identifies the request of a command, without its time and author.
func (c Command) digest() (string, error) {
	asked := Command{Kind: c.Kind, Ops: c.Ops, Settings: c.Settings, Lease: c.Lease, Control: c.Control}
	data, err := json.Marshal(asked)
	if err != nil {
		return "", fmt.Errorf("digest command: %w", err)
	}
	sum := sha256.Sum256(data)
	return base64.RawStdEncoding.EncodeToString(sum[:]), nil
}

// WithDigest returns the command with its digest, if it has an ID. A command
// from the log has its digest already: all nodes must compare the same one,
// whichever release computed it.
func (c Command) WithDigest() (Command, error) {
	if c.ID == "" || c.Digest != "" {
		return c, nil
	}
	var err error
	c.Digest, err = c.digest()
	return c, err
}

// findApplied returns the answer to a command whose ID was applied before. It
// reports false for any other command.
func (s *Set) findApplied(c Command) (Result, bool, error) {
	refused := Result{Revision: s.revision}
	if c.ID == "" {
		return refused, false, nil
	}
	if len(c.ID) > MaxIdempotencyKeyBytes {
		return refused, false, intent.Errorf(intent.Malformed, "an idempotency key takes at most %d bytes, has %d", MaxIdempotencyKeyBytes, len(c.ID))
	}
	was, ok := open(s.byID).Get(c.ID)
	if !ok {
		return refused, false, nil
	}
	if was.Digest != c.Digest {
		return refused, false, intent.Errorf(intent.Conflict, "the idempotency key %q was used for another request, at revision %s: take a new key for each request", c.ID, was.Revision)
	}
	r := Result{Revision: was.Revision, Repeated: true}
	for i, op := range c.Ops[:min(len(c.Ops), len(was.Effects))] { // those of a restore depend on the Set
		r.Objects = append(r.Objects, s.Get(op.Path))
		r.Effects = append(r.Effects, effects[was.Effects[i]])
	}
	if c.Kind == Acquire && c.Lease != nil {
		granted := was.Revision
		if c.Lease.Token != 0 {
			granted = c.Lease.Token
		}
		if l, ok := open(s.leases).Get(c.Lease.Name); ok && l.Token == granted {
			r.Lease = &l
		}
	}
	return r, true, nil
}

// rememberCommand stores the result of a command with an idempotency key.
func (tx *txn) rememberCommand(c Command, r Result) {
	if c.ID == "" {
		return
	}
	letters := make([]byte, len(r.Effects))
	for i, e := range r.Effects {
		letters[i] = e[0]
	}
	tx.storeApplied(c.ID, appliedCommand{Digest: c.Digest, Revision: r.Revision, Effects: string(letters)})
}

// storeApplied adds a remembered command, and drops the oldest one if there are
// too many.
func (tx *txn) storeApplied(id string, m appliedCommand) {
	byID, bySeq := writable(tx, &tx.next.byID), writable(tx, &tx.next.bySeq)
	if last, _, ok := bySeq.Max(); ok {
		m.Seq = last + 1
	}
	byID.Set(id, m)
	bySeq.Set(m.Seq, id)
	if bySeq.Len() > MaxIdempotencyKeys {
		_, oldest, _ := bySeq.PopMin()
		byID.Delete(oldest)
	}
}
