package rules

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// MaxIdempotencyKeyBytes limits the length of a command's ID.
const MaxIdempotencyKeyBytes = 200

// A receipt stores each of the effects as the letter at the same index.
const effectLetters = "crud"

var effects = []intent.Effect{intent.Created, intent.Updated, intent.Unchanged, intent.Deleted}

// digest returns a hash of the command's request, excluding its time and author.
func (c Command) digest() (string, error) {
	data, err := json.Marshal([]any{c.Kind, c.Ops, c.Lease, c.Control})
	if err != nil {
		return "", fmt.Errorf("digest command: %w", err)
	}
	sum := sha256.Sum256(data)
	return base64.RawStdEncoding.EncodeToString(sum[:]), nil
}

// WithDigest returns the command with its digest, if it has an ID. It keeps a digest that is already set.
func (c Command) WithDigest() (Command, error) {
	if c.ID == "" || c.Digest != "" {
		return c, nil
	}
	var err error
	c.Digest, err = c.digest()
	return c, err
}

// findRepeated returns the decision for a command whose ID was applied before, or nil for any other command.
func findRepeated(st *state.State, c Command) (*Decision, error) {
	if c.ID == "" {
		return nil, nil
	}
	if len(c.ID) > MaxIdempotencyKeyBytes {
		return nil, intent.Errorf(intent.Malformed, "an idempotency key must be at most %d bytes, but is %d",
			MaxIdempotencyKeyBytes, len(c.ID))
	}
	receipt, ok := st.Receipt(c.Tenant, c.ID)
	if !ok {
		return nil, nil
	}
	if receipt.Digest != c.Digest {
		return nil, intent.Errorf(intent.Conflict,
			"the idempotency key %q was already used for a different request, at revision %s: use a new key for each request",
			c.ID, receipt.Revision)
	}

	d := &Decision{Outcome: &state.Outcome{}, Next: st}
	d.Revision = receipt.Revision
	d.Rollout = receipt.Rollout
	d.Repeated = true
	for i, op := range c.Ops[:min(len(c.Ops), len(receipt.Effects))] { // the number of operations can depend on the State
		d.Objects = append(d.Objects, st.Versioned(op.Path))
		d.Effects = append(d.Effects, effects[strings.IndexByte(effectLetters, receipt.Effects[i])])
	}
	if c.Kind == Acquire && c.Lease != nil {
		if l, ok := st.Lease(c.Lease.Name); ok && l.Token == cmp.Or(c.Lease.Token, receipt.Revision) {
			d.Lease = &l
		}
	}
	return d, nil
}

// putReceipt stores the result of a command with an idempotency key. An installer's write that changes no object
// gets no receipt, so that it adds nothing to the log.
func (tx *txn) putReceipt(c Command, r Result) {
	if c.ID == "" || (IsRegistration(tx.base, c) && len(tx.Changes()) == 0) {
		return
	}
	recorded := r.Effects
	if c.ReceiptOps != nil {
		recorded = nil
		for _, i := range c.ReceiptOps {
			recorded = append(recorded, r.Effects[i])
		}
	}

	letters := make([]byte, len(recorded))
	for i, e := range recorded {
		letters[i] = effectLetters[slices.Index(effects, e)]
	}
	tx.PutReceipt(state.Receipt{ID: c.ID, Tenant: c.Tenant, Digest: c.Digest, Effects: string(letters), Rollout: r.Rollout})
}
