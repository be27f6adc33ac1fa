package documents

import (
	"bytes"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/parse"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// maxHeldRevocations limits the clients that a refusal names.
const maxHeldRevocations = 20

// nameHeldRevocations adds to the refusal of an apply the clients that items would have revoked. It tries each changed
// document on its own, because the apply as a whole may be invalid.
func (r *request) nameHeldRevocations(refusal error, items []parse.Item) error {
	p := problem.From(refusal)
	st := r.Store.State()
	isRetryable := p.Status >= http.StatusInternalServerError ||
		p.Status == http.StatusTooManyRequests ||
		p.Status == http.StatusPreconditionFailed
	if isRetryable || p.Rollout != nil || p.Type == problem.UnapprovedType { // the last two name the revocations themselves
		return refusal
	}

	byDocument := map[intent.Path][]parse.Item{}
	for _, item := range items {
		byDocument[item.Path.Document()] = append(byDocument[item.Path.Document()], item)
	}

	var clients []intent.Path
	for _, item := range items {
		stored := r.readableIn(st)(item.Path)
		hasClients := item.Path.Kind() == intent.KindService || item.Path.Kind() == intent.KindGroup
		isUpdate := stored != nil && item.Object != nil
		if !hasClients || !isUpdate || r.Context.Err() != nil {
			continue
		}
		if stored.Document == nil || !bytes.Equal(stored.Document, item.Object.Document) {
			clients = append(clients, r.clientsRevokedBy(st, byDocument[item.Path])...)
		}
	}
	if len(clients) == 0 {
		return refusal
	}

	names := pipeline.JoinNames(slices.Compact(slices.Sorted(slices.Values(clients))), maxHeldRevocations)
	text := "this refusal also holds back the revocation of " + names + ": to revoke a client now, run `meshwright delete client`"
	p.Errors = append(p.Errors, field.Violation{Message: text})
	if p.Losses != nil {
		p.Losses.Effects = append(p.Losses.Effects, text)
	}
	return p
}

// clientsRevokedBy returns the clients that the items of one document remove or narrow, or nil if they are invalid.
func (r *request) clientsRevokedBy(st *state.State, items []parse.Item) []intent.Path {
	change, err := NewChangeSet(items, "", r.readableIn(st))
	if err != nil {
		return nil
	}
	resolved, err := change.Resolve(st)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(rules.RevokedBy(st, resolved.Command.Ops), func(p intent.Path) bool { return p.Kind() != intent.KindClient })
}
