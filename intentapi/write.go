package intentapi

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/problem"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// createObject creates an object in a collection.
func createObject(r *request) (*rest.Response, error) {
	collection, err := r.Collection()
	if err != nil {
		return nil, err
	}
	return r.writeObject(intent.Create, collection, true)
}

// putObject creates or replaces an object.
func putObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	return r.writeObject(intent.Put, p, false)
}

// deleteObject deletes an object, and with cascade=true everything below it.
func deleteObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	op := intent.Op{Method: intent.Delete, Path: p}
	if op.Cascade, err = r.BoolParameter("cascade"); err != nil {
		return nil, err
	}
	done, err := r.commitOperation(op)
	if err != nil || !done.isStored() {
		return done.pendingResponse(), err
	}
	return &rest.Response{Status: http.StatusNoContent, Warnings: done.warnings, Revision: done.Revision}, nil
}

func (r *request) writeObject(method intent.Method, p intent.Path, isCollection bool) (*rest.Response, error) {
	body, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	if !isCollection {
		codec.RestoreKey(r.Set, p, body)
		if u, err := r.newGroupUpdate(method, string(p), body); u != nil || err != nil {
			return r.writeGroupPart(u, body, err)
		}
	}
	o, err := r.decoder.DecodeObject(r.Route.Kind, p, isCollection, body)
	if err != nil {
		return nil, err
	}
	done, err := r.commitOperation(intent.Op{Method: method, Path: o.Path, Object: o})
	if err != nil || !done.isStored() {
		return done.pendingResponse(), err
	}
	return objectResponse(done)
}

// writeGroupPart writes what EMCO's form says of a group.
func (r *request) writeGroupPart(u *update, body any, err error) (*rest.Response, error) {
	if err != nil {
		return nil, err
	}
	done, _, err := r.commitUpdate(u, []any{"group", u.part.Owner, body})
	if err != nil || !done.isStored() {
		return done.pendingResponse(), err
	}
	return objectResponse(done)
}

// writtenObject is the body of the response to a write.
type writtenObject struct {
	*intent.Object
	Warnings []string `json:"warnings,omitempty"`
}

// objectResponse returns the response to a write of one object.
func objectResponse(done commitResult) (*rest.Response, error) {
	o := done.Objects[0]
	if o == nil {
		return nil, problem.New(http.StatusGone, "this write was already carried out, at revision "+done.Revision.String()+", and the object has been deleted since")
	}
	resp := &rest.Response{
		Status: http.StatusOK, Body: writtenObject{codec.RedactKeys(o), done.warnings},
		ETag: o.Metadata.ResourceVersion, Revision: done.Revision,
	}
	if version, _ := strconv.ParseUint(resp.ETag, 10, 64); intent.Revision(version) > done.Revision {
		// The write was sent again after somebody else had changed the object: the
		// client must not overwrite that change with this ETag.
		resp.ETag = done.Revision.String()
	}
	if done.Effects[0] == intent.Created {
		resp.Status, resp.Location = http.StatusCreated, string(o.Path)
	}
	return resp, nil
}

// preview is the answer to a dry run: what would change for the clusters, and which objects
// would be written.
type preview struct {
	*snapshot.Diff
	Objects []objectPreview  `json:"objects"`
	Traffic []traffic.Change `json:"traffic"`
	Steps   []waves.Step     `json:"steps,omitempty"` // of a rollout
}

// objectPreview is an object before and after a write.
type objectPreview struct {
	Path   intent.Path    `json:"path"`
	Effect intent.Effect  `json:"effect"`
	Before *intent.Object `json:"before,omitempty"`
	After  *intent.Object `json:"after,omitempty"`
}

// previewChanges returns what differs between two Sets, as far as canSee allows.
func (r *request) previewChanges(old, next *intent.Set, changes []intent.Change, canSee func(intent.Path, ...intent.Path) bool) (*preview, error) {
	diff, err := snapshot.Preview(old, next, changes, canSee)
	if err != nil {
		return nil, err
	}
	out := &preview{Diff: diff, Objects: []objectPreview{}, Traffic: []traffic.Change{}}
	if calls, err := traffic.Compare(old, next, changes, canSee); err == nil {
		out.Traffic = calls
	} else {
		out.Warnings = append(out.Warnings, "the preview does not say what the change means for calls: "+err.Error())
	}
	for _, c := range changes {
		o := objectPreview{Path: c.Path, Effect: c.Effect(), Before: codec.RedactKeys(c.Old), After: codec.RedactKeys(c.New)}
		if r.canExport(c.Path) {
			out.Objects = append(out.Objects, o)
		}
	}
	return out, nil
}

// commitResult is the result of a command, or of its dry run.
type commitResult struct {
	intent.Result
	warnings []string       // for the author of the command
	preview  *preview       // of a dry run
	rollout  *rolloutReport // that the command has started
}

// isStored reports whether the objects are now as the command says.
func (c *commitResult) isStored() bool { return c.preview == nil && c.rollout == nil }

// pendingResponse returns the response to a dry run or to the start of a rollout, else nil.
func (c *commitResult) pendingResponse() *rest.Response {
	switch {
	case c.preview != nil:
		c.preview.Warnings = append(c.preview.Warnings, c.warnings...)
		return &rest.Response{Status: http.StatusOK, Body: c.preview}
	case c.rollout != nil:
		c.rollout.Warnings = c.warnings
		return &rest.Response{Status: http.StatusAccepted, Body: c.rollout, Location: string(intent.RolloutPath(c.Revision)), Revision: c.Revision}
	}
	return nil
}

// commitOperation commits one operation, under the conditions of the request's headers.
func (r *request) commitOperation(op intent.Op) (commitResult, error) {
	var err error
	if op.IfMatch, op.IfNoneMatch, err = r.readConditions(); err != nil {
		return commitResult{}, err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return commitResult{}, err
	}
	done, err := r.commit(intent.Command{ID: key, Ops: []intent.Op{op}})
	return done, locateViolations(err, op.Path)
}

// parseIfMatch returns the resourceVersions in an If-Match header. A weak tag keeps its
// prefix, so that it matches none.
func parseIfMatch(text string) ([]string, error) {
	list := splitETags(text)
	if len(list) == 0 { // a client that has lost the ETag must not overwrite the changes of others
		return nil, errors.New("is empty: send the ETag of the object as you read it")
	}
	for i, tag := range list {
		list[i] = strings.Trim(tag, `"`)
	}
	return list, nil
}

// readConditions reads the If-Match and If-None-Match headers of a write. Without
// versions in ifMatch, the write is for any version.
func (r *request) readConditions() (ifMatch []string, ifNoneMatch bool, err error) {
	if given := r.Gin.Request.Header.Values("If-Match"); len(given) > 0 {
		if ifMatch, err = parseIfMatch(strings.Join(given, ",")); err != nil {
			return nil, false, problem.New(http.StatusBadRequest, "If-Match: "+err.Error())
		}
	}
	if ifNoneMatch, err = parseIfNoneMatch(r.Gin.GetHeader("If-None-Match")); err != nil {
		return nil, false, problem.New(http.StatusBadRequest, "If-None-Match: "+err.Error())
	}
	return ifMatch, ifNoneMatch, nil
}

func parseIfNoneMatch(text string) (bool, error) {
	switch text {
	case "":
		return false, nil
	case "*":
		return true, nil
	}
	return false, errors.New("must be * for a write")
}

// commitOnce does what [request.commit] does, for the current objects.
//
// A write that changes nothing gets the current warnings: those of the first time are
// not stored.
func (r *request) commitOnce(command intent.Command) (commitResult, error) {
	dryRun, err := r.BoolParameter("dryRun")
	if err != nil {
		return commitResult{}, err
	}
	r.SetAuthor(&command)
	if dryRun {
		command.ID = ""
	}
	if err := r.addLease(&command); err != nil {
		return commitResult{}, err
	}
	next, result, err := r.applyLocally(command)
	done := commitResult{Result: result}
	if err != nil {
		return done, err
	}
	if !result.Repeated && len(result.Changes) > 0 {
		if done.warnings, err = generate.ValidateChanges(r.Set, next, result.Changes, r.CanRead); err != nil {
			return done, err
		}
	} else {
		done.warnings = generate.CurrentWarnings(next, r.CanRead, pathsOf(command.Ops)...)
	}
	done.warnings = append(done.warnings, r.warnUnencryptedKeys(command.Ops)...)
	if err := r.planRollout(&command, next, &done); err != nil {
		return done, err
	}
	if dryRun {
		if done.preview, err = r.previewChanges(r.Set, next, result.Changes, r.CanSee); err == nil && command.Rollout != nil {
			done.preview.Steps = command.Rollout.Steps
		}
		return done, err
	}
	if done.Result, err = r.Propose(command); err == nil && (command.Rollout != nil || done.Repeated) {
		done.rollout = r.startedRollout(done.Result)
	}
	return done, err
}

func pathsOf(ops []intent.Op) []intent.Path {
	var out []intent.Path
	for _, op := range ops {
		out = append(out, op.Path)
	}
	return out
}

// applyLocally applies a command to this node's Set, without committing it. Before
// it returns a refusal, it tries again with everything that is committed: the client
// may have written to another node just before.
func (r *request) applyLocally(command intent.Command) (*intent.Set, intent.Result, error) {
	next, result, err := r.Set.Apply(command)
	if err == nil {
		return next, result, nil
	}
	if err := r.Barrier(); err != nil {
		return nil, result, err
	}
	if current := r.Store.Set(); current != r.Set {
		r.Set = current
		next, result, err = current.Apply(command)
	}
	return next, result, err
}

// locateViolations makes the fields of a refusal point into the request's body. A
// violation in another object than p names that object in its message.
func locateViolations(err error, p intent.Path) error {
	var refusal *intent.Error
	if !errors.As(err, &refusal) || refusal.Path == "" || refusal.Path == p {
		return err
	}
	located := *refusal
	located.Violations = describeViolations(refusal, "")
	return &located
}

// describeViolations moves violations in an object that the request did not write to a
// field of the request. Their messages name the object.
func describeViolations(refusal *intent.Error, place string) []field.Violation {
	var out []field.Violation
	for _, v := range refusal.Violations {
		out = append(out, field.Violation{Field: place, Message: string(refusal.Path) + "#" + v.Field + ": " + v.Message})
	}
	return out
}

// warnUnencryptedKeys returns a warning for each private key that a write would store
// without encryption.
func (a *API) warnUnencryptedKeys(ops []intent.Op) []string {
	if !a.WarnUnencryptedKeys {
		return nil
	}
	var out []string
	for _, op := range ops {
		if codec.HasPrivateKey(op.Object) {
			out = append(out, string(op.Path)+": its private key is not encrypted in the store's files and backups: start the nodes with --encryption-key-file")
		}
	}
	return out
}
