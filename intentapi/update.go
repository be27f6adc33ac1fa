package intentapi

import (
	"crypto/sha256"
	"encoding/base64"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/conflict"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/state"
)

// updateObject replaces an object with the result of update for the current one, which is
// nil if there is none. If somebody else changes the object meanwhile, it calls update
// again. Content is the content of the request: an Idempotency-Key stands for that, and not
// for the object that follows from it.
func (r *request) updateObject(p intent.Path, content []any, update func(old *intent.Object) (*intent.Object, error)) (commitResult, error) {
	ifMatch, ifNoneMatch, err := r.readConditions()
	if err != nil {
		return commitResult{}, err
	}
	command, err := r.newUpdateCommand(append(content, ifMatch))
	if err != nil {
		return commitResult{}, err
	}
	if r.Set.Get(p) == nil { // another node may have created it just before
		if err := r.Barrier(); err != nil {
			return commitResult{}, err
		}
	}
	var done commitResult
	err = conflict.Retry(r.Store, func(set *state.Set) error {
		r.Set = set
		old := set.Get(p)
		command.Ops = []intent.Op{{Method: intent.Put, Path: p}}
		op := &command.Ops[0]
		op.IfMatch, op.IfNoneMatch = requireVersion(old, ifMatch, ifNoneMatch)
		r.preferRolloutContent(command.Ops, func(staged *state.Set) ([]intent.Op, error) {
			o, err := update(staged.Get(p))
			return []intent.Op{{Method: intent.Put, Path: p, Object: o}}, err
		})
		var err error
		if op.Object == nil {
			if op.Object, err = update(old); err != nil {
				return err
			}
		}
		done, err = r.commit(command)
		return locateViolations(err, p)
	})
	return done, err
}

// newUpdateCommand returns the command of an update, without its operation. The digest
// is that of the request's content, because the operation depends on the current object.
func (r *request) newUpdateCommand(content []any) (state.Command, error) {
	key, err := r.IdempotencyKey()
	if err != nil || key == "" {
		return state.Command{}, err
	}
	text, err := manifest.EncodeJSON(content)
	sum := sha256.Sum256(text)
	return state.Command{ID: key, Digest: base64.RawStdEncoding.EncodeToString(sum[:])}, err
}

// requireVersion returns the conditions of an update: those of the client, and that the object
// is still the old one, from which the update was made.
func requireVersion(old *intent.Object, ifMatch []string, ifNoneMatch bool) ([]string, bool) {
	version := resourceVersionOf(old)
	switch {
	case !allowsVersion(ifMatch, version):
		return []string{noVersion}, ifNoneMatch || old == nil // the store refuses it, unless it has carried out the same write before
	case old == nil:
		return nil, true
	}
	return []string{version}, ifNoneMatch
}

// noVersion is a resourceVersion that no object has.
const noVersion = "none"

// resourceVersionOf returns an object's resourceVersion, "" for nil.
func resourceVersionOf(o *intent.Object) string {
	if o == nil {
		return ""
	}
	return o.Metadata.ResourceVersion
}

// allowsVersion reports whether an If-Match header allows a resourceVersion.
func allowsVersion(ifMatch []string, version string) bool {
	return len(ifMatch) == 0 || version != "" && (slices.Contains(ifMatch, "*") || slices.Contains(ifMatch, version))
}
