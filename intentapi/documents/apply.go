package documents

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/parse"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// applyDocuments creates or replaces the objects that the documents in the body describe, in one transaction.
func applyDocuments(r *request) (*rest.Response, error) {
	set, prune, err := r.setParameters()
	if err != nil {
		return nil, err
	}
	docs, options, err := r.readDocuments("confirm", "confirmations")
	if err != nil {
		return nil, err
	}
	if err := docs.CheckNotEmpty(); !prune && err != nil {
		return nil, err
	}
	if options.Confirmations, err = r.readConfirmations(); err != nil {
		return nil, err
	}
	if err := docs.CheckComplete(); prune && err != nil {
		return nil, problem.New(http.StatusBadRequest, "cannot prune, because "+err.Error())
	}
	resp, err := r.applyItems(docs, set, prune, options)
	if err != nil && set != "" {
		err = r.nameHeldRevocations(err, docs.Items)
	}
	return resp, err
}

// applyItems applies parsed documents. set may be "".
func (r *request) applyItems(docs parse.Result, set string, prune bool, options pipeline.Options) (*rest.Response, error) {
	options.EmptiesSet = prune && len(docs.Items) == 0
	change, err := NewChangeSet(docs.Items, set, r.readableIn(r.State))
	if err != nil {
		return nil, err
	}
	options.Documents = change.documents()
	written := change.paths()
	if options.EmptiesSet {
		written = r.State.ApplySetDocuments(set)
	}
	r.PlanAsAdmin(written)
	if err := r.authorizeEntries(change.entries); err != nil {
		return nil, err
	}

	submittedAt, hasWaited, err := r.readSubmissionTime()
	if err != nil {
		return nil, err
	}

	var resolved ResolvedChange // from the last attempt
	done, err := r.commitDocuments(func(st *state.State) (_ rules.Command, err error) {
		resolved, err = change.Resolve(st)
		command := resolved.Command
		if err != nil || set == "" {
			return command, err
		}
		owner, err := r.claimSet(st, set, change.paths())
		if err != nil {
			return command, err
		}
		if prune {
			deletions, kept := pruneSet(st, change, func(p intent.Path) bool { return r.IsAdminPlan() || r.CanExport(p) })
			if err := r.authorizeEntries(deletions); err != nil {
				return command, err
			}
			for _, e := range deletions {
				command.Ops = append(command.Ops, e.write.Op)
			}
			resolved.Warnings = append(resolved.Warnings, kept...)
		}

		command.Set = r.describeSetApply(st, set, command.Ops, prune)
		command.Set.Owner = owner
		command.Set.SubmittedAt = submittedAt
		command.Set.HasWaited = hasWaited
		if options.EmptiesSet && len(command.Set.Projects) == 0 {
			return command, problem.New(http.StatusBadRequest,
				"no document describes an object, and there is no apply set "+set+" to prune")
		}
		return command, nil
	}, options)
	r.SuggestReferences(err)
	if _, err := LocateRejection(err, resolved.Sources); err != nil {
		return nil, err
	}
	done.Warnings = slices.Concat(docs.SkipWarnings(), done.Warnings, resolved.Warnings)
	return documentResponse(&done, resolved.Existing...), nil
}

// readSubmissionTime returns when the hub first received an apply, which is now unless it has waited for a rollout.
func (r *request) readSubmissionTime() (at time.Time, hasWaited bool, err error) {
	text, hasWaited := r.Gin.GetQuery("submittedAt")
	if !hasWaited {
		return r.CommandTime(), false, nil
	}
	if at, err = time.Parse(time.RFC3339, text); err != nil {
		return at, true, rest.InvalidParameter("submittedAt", "must be the time in the rejection of the previous attempt")
	}
	return slices.MinFunc([]time.Time{state.NormalizeTime(at), r.CommandTime()}, time.Time.Compare), true, nil
}

func (r *request) setParameters() (set string, prune bool, err error) {
	set = r.Gin.Query("set")
	if message := field.CheckLabelValue(set); message != "" {
		return "", false, rest.InvalidParameter("set", message)
	}
	prune, err = r.BoolParameter("prune")
	if prune && set == "" {
		return "", false, rest.InvalidParameter("prune",
			"requires the set parameter, which names the apply set whose obsolete objects are deleted")
	}
	return set, prune, err
}

// deleteDocuments deletes the objects that the documents in the body describe, in one transaction.
func deleteDocuments(r *request) (*rest.Response, error) {
	docs, options, err := r.readDocuments()
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(docs.CheckNotEmpty(), docs.CheckWellFormed()); err != nil {
		return nil, err
	}
	return r.deleteObjects(docs, options, "")
}

// deleteDocument deletes the document that the URL names. The URL may also name an entry, which is then removed from
// its service's document.
func deleteDocument(r *request) (*rest.Response, error) {
	p, err := r.NamedObject(http.MethodDelete)
	if err != nil {
		return nil, err
	}
	options, err := r.documentOptions(nil)
	if err != nil {
		return nil, err
	}
	return r.deleteObjects(parse.Result{Items: []parse.Item{{Path: p}}}, options, p)
}

// deleteObjects deletes the objects in docs, children first. The If-Match header is checked against the
// document at the path named.
func (r *request) deleteObjects(docs parse.Result, options pipeline.Options, named intent.Path) (*rest.Response, error) {
	cascade, err := r.BoolParameter("cascade")
	if err != nil {
		return nil, err
	}
	ignoreAbsent, err := r.BoolParameter("ignoreAbsent")
	if err != nil {
		return nil, err
	}
	var entries []changeEntry
	isListed := map[intent.Path]bool{}
	for _, d := range docs.Items {
		if !slices.Contains(intent.Kinds, d.Path.Kind()) {
			return nil, problem.New(http.StatusBadRequest, "the documents are invalid",
				d.Place.Violation("", document.Name(d.Path)+" can't be deleted"))
		}
		// Parts and entries are deleted with their object.
		if !d.IsPart && !isListed[d.Path] && !isListed[d.Path.Document()] {
			isListed[d.Path] = true
			entries = append(entries, newDeletion(&d, cascade))
		}
	}
	if err := r.authorizeEntries(entries); err != nil {
		return nil, err
	}

	var sources []*parse.Item
	options.Consent = rest.ImpliedConsent
	done, err := r.commitDocuments(func(st *state.State) (rules.Command, error) {
		var ops []intent.Op
		sources = nil
		for _, e := range slices.Backward(entries) {
			isInheritedRule := e.Path.Kind() == intent.KindClientRule && st.IsInherited(e.Path)
			exists := emco.Get(st, e.Path) != nil && !isInheritedRule
			if !ignoreAbsent || exists || st.OnlyHeld(e.Path) != nil {
				ops = append(ops, e.write.Op)
				sources = append(sources, e.Item)
			}
		}
		ops, err := emco.ExpandDeletions(st, ops)
		return pipeline.Transaction(ops...), cmp.Or(err, r.checkDocumentVersion(st, named))
	}, options)
	if rejection, ok := errors.AsType[*intent.Error](err); ok && rejection.Kind == intent.NotFound && rejection.Path != "" {
		rejection.Detail += r.SuggestNames(handler.ReferenceTo(rejection.Path), response.WithoutDeleted)
	}
	if _, err := LocateRejection(err, sources); err != nil {
		return nil, err
	}
	done.Warnings = append(docs.SkipWarnings(), done.Warnings...)
	return documentResponse(&done), nil
}

// newDeletion returns the entry that deletes the object of d. A service is always deleted with its entries, and a
// client with its rules.
func newDeletion(d *parse.Item, cascade bool) changeEntry {
	return changeEntry{d, &emco.Write{Op: intent.Op{Method: intent.Delete, Path: d.Path, Cascade: cascade || d.Path.Service() != ""}}}
}

// readDocuments parses the documents in the body, and returns the options for writing them.
func (r *request) readDocuments(formParameters ...string) (docs parse.Result, options pipeline.Options, err error) {
	if r.Gin.GetHeader("If-Match")+r.Gin.GetHeader("If-None-Match") != "" {
		return docs, options, problem.New(http.StatusBadRequest,
			"this path does not support conditional requests; send If-Match to the object's own URL")
	}
	isStrict, err := r.BoolParameter("strict")
	if err != nil {
		return docs, options, err
	}
	files, err := r.ReadFiles(formParameters...)
	if err != nil {
		return docs, options, err
	}
	if docs, err = parse.Files(files, r.DocumentLimits()); err != nil {
		return docs, options, err
	}
	if isStrict && len(docs.Skipped) > 0 {
		rejection := problem.New(http.StatusBadRequest, "some documents would be skipped, which strict mode does not allow")
		for _, s := range docs.Skipped {
			rejection.Errors = append(rejection.Errors, s.Violation())
		}
		return docs, options, rejection
	}
	options, err = r.documentOptions(files)
	return docs, options, err
}

// readableIn returns a function that looks up an object in st, and returns nil unless the caller may read it.
// Otherwise a validation error could reveal whether a fingerprint matches the object's private key.
func (r *request) readableIn(st *state.State) func(intent.Path) *intent.Object {
	return func(p intent.Path) *intent.Object {
		if o := st.Get(p); o != nil && r.CanRead(p) {
			return o
		}
		return nil
	}
}

// authorizeEntries rejects the request unless the caller may write all entries. It must run before any other
// error can reveal a stored object. The pipeline checks the roles again, including for the objects that it
// adds.
func (r *request) authorizeEntries(entries []changeEntry) error {
	var violations []field.Violation
	for _, e := range entries {
		isOptional := e.IfAbsent && e.write.Method != intent.Delete
		if isOptional || len(violations) == document.MaxViolations {
			continue
		}
		if needed := r.RoleFor(e.write.Op); !r.Caller.HasRole(r.State, needed) {
			violations = append(violations, e.Place.Violation("",
				document.Name(e.Path)+": "+r.MissingRole(r.State, needed).Detail))
		}
	}
	if len(violations) > 0 {
		return problem.New(http.StatusForbidden,
			r.Caller.Name+" is not allowed to write all of these objects, so nothing was changed", violations...)
	}
	return nil
}

// documentOptions returns the options for writing documents. The Idempotency-Key is bound to the whole request:
// its method, path, query and body.
func (r *request) documentOptions(body any) (pipeline.Options, error) {
	options, err := r.UpdateOptions([]any{r.Route.Method, r.Gin.Request.URL.Path, r.Gin.Request.URL.Query(), body})
	options.RoleFor = r.RoleFor
	return options, err
}

// commitDocuments is like [handler.Request.Commit], but does not call operations for a retried request. The operations
// would differ or fail, because the first request has already changed the state. It also warns of removed clients,
// which the responses on EMCO's paths must not do.
func (r *request) commitDocuments(operations pipeline.Operations, options pipeline.Options) (rest.Committed, error) {
	done, err := r.Commit(func(st *state.State) (rules.Command, error) {
		if r.IsRepeated(st, options) {
			return pipeline.Transaction(), nil
		}
		return operations(st)
	}, options)
	isExplicitDeletion := options.Consent.IsImplied
	if err == nil && !isExplicitDeletion {
		done.Warnings = append(r.warnOfRemovedClients(done.Diff), done.Warnings...)
	}
	return done, err
}

// documentResponse returns the response to a write of documents, with one result for each document. An entry has its
// own result only if the request has named it without its service's document. existing lists described objects that
// needed no operation.
func documentResponse(c *rest.Committed, existing ...intent.Path) *rest.Response {
	if !c.IsComplete() {
		return c.PendingResponse()
	}
	out := response.Transaction{Revision: c.Revision, Running: c.Running, Warnings: c.Warnings}
	if c.Repeated {
		out.Warnings = append(out.Warnings, warning.New(warning.AlreadyApplied, "",
			"a request with this Idempotency-Key was already applied at revision "+c.Revision.String()))
		return &rest.Response{Status: http.StatusOK, Body: out, Revision: c.Revision}
	}

	isWhole := map[intent.Path]bool{}
	for _, op := range c.Command.Ops {
		isWhole[op.Path] = isWhole[op.Path] || op.Method == intent.Delete || op.Object.Document != nil
	}
	indexOf := map[intent.Path]int{}
	for i, op := range c.Command.Ops { // several operations may write parts or entries of one object
		p := op.Path
		effect := c.Effects[i]
		if p.IsEntry() && isWhole[p.Service()] {
			p = p.Service()
			if effect != intent.Unchanged {
				effect = intent.Updated
			}
		}
		if j, isListed := indexOf[p]; !isListed {
			indexOf[p] = len(out.Results)
			out.Results = append(out.Results, response.OperationResult{Name: document.Name(p), Path: p, Effect: effect})
		} else if out.Results[j].Effect == intent.Unchanged || (op.Path == p && effect == intent.Deleted) {
			out.Results[j].Effect = effect
		}
	}
	for _, p := range existing {
		if _, isListed := indexOf[p]; !isListed {
			out.Results = append(out.Results, response.OperationResult{Name: document.Name(p), Path: p, Effect: intent.Unchanged})
		}
	}
	return &rest.Response{Status: http.StatusOK, Body: out, Revision: c.Revision}
}

// readConfirmations parses the confirmations parameter. The result is nil only if the parameter is absent.
func (r *request) readConfirmations() ([]pipeline.Confirmation, error) {
	value, isPresent := r.Parameter("confirmations")
	if !isPresent {
		return nil, nil
	}
	confirmations := []pipeline.Confirmation{}
	for entry := range strings.FieldsSeq(value) {
		names, id, _ := strings.Cut(entry, "@")
		all, objects, err := handler.ParseConfirm(names)
		if err != nil || id == "" {
			return nil, rest.InvalidParameter("confirmations",
				fmt.Sprintf("%q does not have the form NAMES@CHANGE: remove it, and copy the line that a dry run then prints",
					field.Clip(entry)))
		}
		confirmations = append(confirmations, pipeline.Confirmation{ChangeID: id, ToAll: all, ToObjects: objects})
	}
	return confirmations, nil
}
