package state

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// MaxIdempotencyKeys is how many commands with an idempotency key the store
// remembers of one tenant. If a command is sent again after that many others, it is applied
// again.
const MaxIdempotencyKeys = 10_000

// maxKeysOfCluster is the same for a tenant that is a cluster, of which there are many.
const maxKeysOfCluster = 100

// MaxIdempotencyKeyBytes limits the length of a command's ID.
const MaxIdempotencyKeyBytes = 200

// appliedCommand is the store's record of a command with an idempotency
// key: enough to recognize the same command, and to give the same answer.
type appliedCommand struct {
	AppliedCommand
	seq uint64 // counts the commands of the tenant without gaps; not stored, because the records have this order
}

func idKey(tenant intent.Path, id string) string { return string(tenant) + "\x00" + id }

func seqKey(tenant intent.Path, seq uint64) string { return idKey(tenant, fmt.Sprintf("%016x", seq)) }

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
	was, ok := open(s.byID).Get(idKey(c.Tenant, c.ID))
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
	writable(tx, &tx.next.byID)
	writable(tx, &tx.next.bySeq)
	tx.next.addApplied(AppliedCommand{ID: c.ID, Tenant: c.Tenant, Digest: c.Digest, Revision: r.Revision, Effects: string(letters)})
}

// addApplied adds a remembered command, and drops the tenant's oldest one if it has too many. The
// trees must be writable.
func (s *Set) addApplied(c AppliedCommand) {
	byID, bySeq, seq := open(s.byID), open(s.bySeq), uint64(0)
	bySeq.Descend(idKey(c.Tenant, "~"), func(key, id string) bool {
		if strings.HasPrefix(key, idKey(c.Tenant, "")) {
			last, _ := byID.Get(id)
			seq = last.seq + 1
		}
		return false
	})
	byID.Set(idKey(c.Tenant, c.ID), appliedCommand{c, seq})
	bySeq.Set(seqKey(c.Tenant, seq), idKey(c.Tenant, c.ID))
	limit := uint64(MaxIdempotencyKeys)
	if c.Tenant.Kind() == intent.KindCluster {
		limit = maxKeysOfCluster
	}
	if seq >= limit {
		oldest, _ := bySeq.Delete(seqKey(c.Tenant, seq-limit))
		byID.Delete(oldest)
	}
}

// scanApplied yields the remembered commands of each tenant, the oldest first.
//
//go:noinline
func (s *Set) scanApplied(yield func(AppliedCommand) bool) {
	open(s.bySeq).Scan(func(_, id string) bool {
		c, _ := open(s.byID).Get(id)
		return yield(c.AppliedCommand)
	})
}
