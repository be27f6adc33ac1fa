package intentcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/lint"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// maxRejections bounds how often the documents are applied. A server names only the first conflict of a transaction.
const maxRejections = 50

// A validator has no rules of its own. It sends the transactions of apply to a [memoryStore], and
// after each rejection sends them again without the refused document.
type validator struct {
	validationReport
	store memoryStore

	docs     []documents.Document // without the refused ones
	refused  []documents.Document
	isUnread bool // some documents could not be parsed, and may describe anything
}

// validate checks documents. readErr names the other documents of the input, which could not be parsed.
func validate(ctx context.Context, docs []documents.Document, readErr error) (*validationReport, error) {
	v := &validator{store: memoryStore{state.New()}, isUnread: readErr != nil}
	if v.isUnread {
		v.errors = strings.Split(readErr.Error(), "\n")
	}
	paths := map[intent.Path]bool{}
	for _, d := range docs {
		if paths[d.Path] && d.IsImplied {
			continue
		}
		paths[d.Path] = true
		if err := v.addDocument(ctx, d); err != nil {
			return nil, err
		}
	}
	v.objects = len(paths)
	for range maxRejections {
		assumed := assume(v.docs, v.refused, v.isUnread)
		isAccepted, err := v.apply(ctx, assumed)
		if err != nil {
			return nil, err
		}
		if isAccepted {
			if err := v.addWarnings(ctx, assumed); err != nil {
				return nil, err
			}
			v.unchecked = append(v.unchecked, assumed.describe()...)
			return &v.validationReport, nil
		}
	}
	v.unchecked = append(v.unchecked, fmt.Sprintf("the conflicts after the first %d, and the warnings", maxRejections))
	return &v.validationReport, nil
}

// addDocument checks the fields of a document by a dry run of it alone. So each document's errors are found, even below a refused one.
func (v *validator) addDocument(ctx context.Context, d documents.Document) error {
	if body, hasFingerprint := withoutFingerprint(d); hasFingerprint {
		v.unchecked = append(v.unchecked, fmt.Sprintf("%s: the certificates, because only the server has the key of this fingerprint", d.Place))
		if d.Body = body; body == nil {
			return nil
		}
	}
	op := client.Operation{Method: intent.Put, Path: string(d.Path) + d.Part, Body: d.Body, State: d.State}
	if d.Action == documents.PostPart {
		op.Method = intent.Create
	}
	_, err := v.store.submit(ctx, client.Transactions([]client.Operation{op})[0], true)
	rejection, isRejection := errors.AsType[*client.Problem](err)
	switch {
	case err == nil, client.IsNotFound(err), client.HasStatus(err, http.StatusConflict): // it needs other objects
		v.docs = append(v.docs, d)
	case isRejection && rejection.Status < http.StatusInternalServerError:
		v.refuse(d, rejection.Detail, rejection.Errors)
	default:
		return err
	}
	return nil
}

// apply writes the documents to an empty store. After a rejection, it takes the refused documents out.
func (v *validator) apply(ctx context.Context, assumed *assumptions) (isAccepted bool, err error) {
	v.store.state = state.New()
	a := applier{replaced: newReplacements(assumed.applicable)}
	ops, parts, _, err := a.plan(ctx, slices.Concat(assumed.standIns, assumed.applicable), v.store.exists)
	if err != nil {
		return false, err
	}
	ops = append(a.replaced.keepTogether(ops), parts...)
	var warnings []string
	for _, t := range client.Transactions(ops) {
		more, err := v.store.submit(ctx, t, false)
		if rejection, ok := errors.AsType[*client.Problem](err); ok && rejection.Status < http.StatusInternalServerError {
			v.refuseTransaction(rejection, ops[:t.Len()], assumed)
			return false, nil
		} else if err != nil {
			return false, err
		}
		ops, warnings = ops[t.Len():], append(warnings, more...)
	}
	v.warnings = slices.DeleteFunc(warnings, assumed.isMentionedIn)
	return true, nil
}

// refuseTransaction records the rejection of a transaction. If it names no document, it applies to
// all documents.
func (v *validator) refuseTransaction(rejection *client.Problem, ops []client.Operation, assumed *assumptions) {
	indexOf := func(op client.Operation) int {
		return slices.IndexFunc(v.docs, func(d documents.Document) bool {
			return string(d.Path)+d.Part == op.Path && bytes.Equal(d.Body, op.Body)
		})
	}
	byOperation := map[int][]field.Violation{}
	for _, violation := range rejection.Errors {
		if i, _, ok := splitOperationPointer(violation.Field); ok && i < len(ops) && indexOf(ops[i]) >= 0 {
			byOperation[i] = append(byOperation[i], violation)
		}
	}
	for _, i := range slices.Sorted(maps.Keys(byOperation)) {
		at := indexOf(ops[i])
		if at < 0 { // it has gone with another orphan
			continue
		}
		d := v.docs[at]
		v.docs = slices.Delete(v.docs, at, at+1)
		switch missing := assumed.missingAbove(d.Path); {
		case missing != "":
			v.refuseOrphans(d, missing)
		case v.mayFollowFromErrors(d, byOperation[i]):
			v.refused = append(v.refused, d)
		default:
			v.refuse(d, "", byOperation[i])
		}
	}
	if len(byOperation) == 0 {
		v.errors = append(v.errors, rejection.Error())
		v.refused, v.docs = append(v.refused, v.docs...), nil
	}
}

// splitOperationPointer splits /operations/3/body/spec/port into 3 and /spec/port.
func splitOperationPointer(pointer string) (index int, inBody string, ok bool) {
	number, rest, _ := strings.Cut(strings.TrimPrefix(pointer, "/operations/"), "/")
	index, err := strconv.Atoi(number)
	if inBody, ok = strings.CutPrefix(rest, "body"); !ok {
		inBody = ""
	}
	return index, inBody, err == nil
}

// refuse records the errors of a document.
func (v *validator) refuse(d documents.Document, detail string, violations []field.Violation) {
	v.refused = append(v.refused, d)
	if len(violations) == 0 {
		v.errors = append(v.errors, locate(d, "", detail))
	}
	for _, violation := range violations {
		_, pointer, _ := splitOperationPointer(violation.Field)
		if strings.HasSuffix(violation.Message, " does not exist") { // a server may have it
			violation.Message += " in the files"
		}
		v.errors = append(v.errors, locate(d, pointer, violation.Message))
	}
}

// refuseOrphans records that the store lacks an object above a document, for all documents below that object.
func (v *validator) refuseOrphans(first documents.Document, missing intent.Path) {
	var names []string
	for _, d := range slices.Concat(v.docs, v.refused) {
		if d.Path.Kind() == missing.Kind() {
			names = append(names, document.FullName(d.Path))
		}
	}
	message := document.Name(missing) + " is in none of the files" + suggest(document.FullName(missing), names, ": correct the name, or add its file")
	isBelow := func(d documents.Document) bool { return d.Path.IsWithin(missing) }
	for _, d := range append([]documents.Document{first}, v.docs...) {
		if isBelow(d) {
			v.refused, v.errors = append(v.refused, d), append(v.errors, d.Place.DocumentStart()+": "+message)
		}
	}
	v.docs = slices.DeleteFunc(v.docs, isBelow)
}

// mayFollowFromErrors reports whether a routing rule may be refused only because a client or a mirror has an error of its own.
func (v *validator) mayFollowFromErrors(d documents.Document, violations []field.Violation) bool {
	if d.Path.Kind() != intent.KindRoutingRule {
		return false
	}
	return !slices.ContainsFunc(violations, func(violation field.Violation) bool {
		isRefused := func(other documents.Document) bool {
			return strings.Contains(violation.Message, other.Path.Name()+" does not exist")
		}
		return !strings.Contains(violation.Message, " does not exist") || !v.isUnread && !slices.ContainsFunc(v.refused, isRefused)
	})
}

// addWarnings adds the warnings about the stored objects, except those that may follow from an error or an assumption.
func (v *validator) addWarnings(ctx context.Context, assumed *assumptions) error {
	if len(v.errors) > 0 {
		v.unchecked = append(v.unchecked, "conflicts and warnings that involve the documents with errors")
	}
	if v.isUnread {
		return nil
	}
	byPath := map[intent.Path]documents.Document{}
	for _, d := range slices.Backward(assumed.applicable) {
		if _, isKnown := byPath[d.Path]; !isKnown || d.Part == "" {
			byPath[d.Path] = d
		}
	}
	st := v.store.state
	for p, d := range byPath {
		if o := st.Get(p); o != nil && p.Kind() == intent.KindGroup {
			v.checkAccounts(d, o.GroupSpec())
		}
	}
	warnings, unanalyzed, err := lint.FirstWriteWarnings(ctx, st, slices.Sorted(maps.Keys(byPath)))
	if err != nil {
		return err
	}
	if unanalyzed > 0 {
		v.unchecked = append(v.unchecked, fmt.Sprintf("the findings of Istio's analyzers on %d clusters: validate fewer files at a time", unanalyzed))
	}
	for _, w := range warnings {
		d, isDescribed := byPath[w.Intent]
		isAffected := func(refused documents.Document) bool { return w.Intent.IsWithin(plan.UnitOf(refused.Path)) }
		if !isDescribed || slices.ContainsFunc(v.refused, isAffected) || assumed.mayCause(&w) {
			continue
		}
		name, pointer, advice := document.Name(w.Intent), "", ""
		if len(w.Clusters) > 0 {
			name += " on " + st.DescribeClusters(w.Clusters)
		}
		if app, group := appOf(st.Get(w.Intent)); app != "" && strings.Contains(w.Message, "app "+app+" ") && st.Get(group) != nil {
			if placed := placedApps(st.Get(group).GroupSpec()); !slices.Contains(placed, app) {
				pointer, advice = "/spec/app", suggest(app, placed, "")
			}
		}
		place, _ := d.Place.Locate(pointer)
		v.warnings = append(v.warnings, place+": "+name+": "+w.Message+advice)
	}
	return nil
}

// checkAccounts warns of a service account for an app that is not placed. If the name is misspelled, the
// real app has another identity than its author thinks.
func (v *validator) checkAccounts(d documents.Document, group *intent.GroupSpec) {
	placed := placedApps(group)
	for app := range group.ServiceAccounts {
		if !slices.Contains(placed, app) {
			v.warnings = append(v.warnings, locate(d, "/spec/serviceAccounts/"+app, "no placement has this app"+suggest(app, placed, "")))
		}
	}
}

func placedApps(group *intent.GroupSpec) (apps []string) {
	for _, p := range group.Placements {
		apps = append(apps, p.App)
	}
	return apps
}

// appOf returns the app of an intent with its group, or "".
func appOf(o *intent.Object) (app string, group intent.Path) {
	switch spec := o.Spec.(type) {
	case *intent.ServiceSpec:
		return spec.App, o.Path.Group()
	case *intent.ExternalServiceSpec:
		return spec.App, o.Path.Group()
	case *intent.ClientSpec:
		return spec.App, intent.ClientGroup(o)
	}
	return "", ""
}

// suggest returns the end of a message about an unknown name.
func suggest(name string, known []string, otherwise string) string {
	if similar := document.FindSimilar(name, known); len(similar) > 0 {
		return "; did you mean " + similar[0] + "?"
	}
	return otherwise
}

// locate puts the place and the name of a field before a message.
func locate(d documents.Document, pointer, message string) string {
	place, name := d.Place.Locate(pointer)
	return place + ": " + cmp.Or(name, document.Name(d.Path)) + ": " + message
}
