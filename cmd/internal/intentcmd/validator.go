package intentcmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/documents"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// maxRejections limits how many times the documents are applied. Several attempts are needed because the store
// reports only the first conflict in a transaction.
const maxRejections = 50

// A validator has no rules of its own. It applies the documents to a [memoryStore], and after each rejection
// applies them again without the rejected document.
type validator struct {
	validationReport
	store memoryStore

	docs     []documents.Document // excludes the rejected documents
	refused  []documents.Document
	isUnread bool // some documents could not be parsed, and may describe anything
}

// validate checks the documents in files.
func validate(ctx context.Context, files []document.File) (*validationReport, error) {
	docs, err := documents.Parse(files, documents.AdminLimits)
	err = cmp.Or(err, docs.CheckNotEmpty())
	v := &validator{store: memoryStore{state.New()}, isUnread: err != nil}
	if v.isUnread {
		v.addErrors(err)
	}
	paths := map[intent.Path]bool{}
	for _, d := range docs.Objects {
		if d.EMCO != nil || !d.Path.IsEntry() {
			paths[d.Path] = true
		}
		v.addDocument(d)
	}
	v.objects = len(paths)
	for _, s := range docs.Skipped {
		v.warnings = append(v.warnings, "skipped "+s.Violation().String())
	}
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
	v.unchecked = append(v.unchecked, fmt.Sprintf("conflicts beyond the first %d, and all warnings", maxRejections))
	return &v.validationReport, nil
}

// addDocument validates d's fields in isolation, so that its errors are found even if its parent is rejected.
func (v *validator) addDocument(d documents.Document) {
	if d.Object != nil && secrets.HasFingerprint(d.Object) {
		v.unchecked = append(v.unchecked, fmt.Sprintf("%s: the certificates, because the private key is given as a fingerprint and only the hub has the key", d.Place))
		if d.Object = secrets.WithoutCertificates(d.Object, unknown+"secret"); d.Object == nil {
			return
		}
	}
	if _, err := intentapi.NewChangeSet([]documents.Document{d}, "", v.store.state.Get); err != nil {
		v.refused = append(v.refused, d)
		v.addErrors(err)
		return
	}
	v.docs = append(v.docs, d)
}

// apply writes the documents to an empty store. If the write is rejected, it removes the offending documents
// from v.docs.
func (v *validator) apply(ctx context.Context, assumed *assumptions) (isAccepted bool, err error) {
	objects := slices.Concat(assumed.standIns, assumed.applicable)
	documents.SortParentsFirst(objects)
	var rejected *documents.Document
	var warnings []string
	change, err := intentapi.NewChangeSet(objects, "", v.store.state.Get)
	if err == nil {
		warnings, err = v.store.submit(ctx, change)
		rejected, err = change.Locate(err)
	}
	if err == nil {
		v.warnings = append(v.warnings, slices.DeleteFunc(warnings, assumed.isMentionedIn)...)
		return true, nil
	} else if problem.From(err).Status >= http.StatusInternalServerError {
		return false, err
	}

	i := slices.IndexFunc(v.docs, func(d documents.Document) bool {
		return rejected != nil && d.Path == rejected.Path && d.Object == rejected.Object && d.EMCO == rejected.EMCO
	})
	if i < 0 { // the rejection applies to all documents
		v.addErrors(err)
		v.refused, v.docs = append(v.refused, v.docs...), nil
		return false, nil
	}
	v.docs = slices.Delete(v.docs, i, i+1)
	if missing := assumed.missingAbove(rejected.Path); missing != "" {
		v.refuseOrphans(*rejected, missing)
		return false, nil
	}
	if !v.mayFollowFromErrors(*rejected, problem.From(err).Errors) {
		v.addErrors(err)
	}
	v.refused = append(v.refused, *rejected)
	return false, nil
}

// addErrors records the violations of a rejection.
func (v *validator) addErrors(rejection error) {
	p := problem.From(rejection)
	if len(p.Errors) == 0 {
		v.errors = append(v.errors, p.Detail)
	}
	for _, violation := range p.Errors {
		if strings.HasSuffix(violation.Message, " not found") { // the object may exist on the hub
			violation.Message += " in the files"
		}
		v.errors = append(v.errors, violation.String())
	}
}

// refuseOrphans reports an error for first and for every other document whose ancestor is missing, and removes
// those documents from v.docs.
func (v *validator) refuseOrphans(first documents.Document, missing intent.Path) {
	var names []string
	for _, d := range slices.Concat(v.docs, v.refused) {
		if d.Path.Kind() == missing.Kind() {
			names = append(names, document.FullName(d.Path))
		}
	}
	message := document.Name(missing) + " is not described in any file" + suggest(document.FullName(missing), names, "; correct the name or add its file")
	isBelow := func(d documents.Document) bool { return d.Path.IsWithin(missing) }
	for _, d := range append([]documents.Document{first}, v.docs...) {
		if isBelow(d) {
			v.refused, v.errors = append(v.refused, d), append(v.errors, d.Place.DocumentStart().String()+": "+message)
		}
	}
	v.docs = slices.DeleteFunc(v.docs, isBelow)
}

// mayFollowFromErrors reports whether d is a route that may have been rejected only because a client or mirror
// that it refers to is invalid.
func (v *validator) mayFollowFromErrors(d documents.Document, violations []field.Violation) bool {
	if d.Path.Kind() != intent.KindRoute {
		return false
	}
	return !slices.ContainsFunc(violations, func(violation field.Violation) bool {
		isRefused := func(other documents.Document) bool {
			return strings.Contains(violation.Message, other.Path.Name()+" not found")
		}
		isMissing := strings.Contains(violation.Message, " not found")
		mayBeInvalid := v.isUnread || slices.ContainsFunc(v.refused, isRefused)
		return !isMissing || !mayBeInvalid
	})
}

// addWarnings adds the warnings about the stored objects, except for warnings that may be caused by an error or
// a stand-in.
func (v *validator) addWarnings(ctx context.Context, assumed *assumptions) error {
	if len(v.errors) > 0 {
		v.unchecked = append(v.unchecked, "conflicts and warnings that involve the documents with errors")
	}
	if v.isUnread {
		return nil
	}
	byPath := map[intent.Path]documents.Document{}
	for _, d := range slices.Backward(assumed.applicable) {
		if _, isKnown := byPath[d.Path]; !isKnown || !d.IsPart {
			byPath[d.Path] = d
		}
	}
	st := v.store.state
	for p, d := range byPath {
		if o := st.Get(p); o != nil && p.Kind() == intent.KindGroup {
			v.checkApps(d, o.GroupSpec())
		}
	}
	warnings, unanalyzed, err := lint.FirstWriteWarnings(ctx, st, slices.Sorted(maps.Keys(byPath)))
	if err != nil {
		return err
	}
	if unanalyzed > 0 {
		v.unchecked = append(v.unchecked, fmt.Sprintf("the findings of Istio's analyzers on %s; validate fewer files at a time", count(unanalyzed, "cluster")))
	}
	for _, w := range warnings {
		d, isDescribed := byPath[w.Intent]
		isAffected := func(refused documents.Document) bool { return w.Intent.IsWithin(refused.Path.Document()) }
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
		place := d.Place.Violation(pointer, "").Position.String()
		v.warnings = append(v.warnings, place+": "+name+": "+w.Message+advice)
	}
	return nil
}

// checkApps warns about apps that a group describes but does not place. If such a name is misspelled, the real
// app has a different identity than the author intended.
func (v *validator) checkApps(d documents.Document, group *intent.GroupSpec) {
	pointers := map[string]string{}
	for app := range group.ServiceAccounts {
		pointers[app] = "/spec/serviceAccounts/" + app
	}
	for app := range group.AppLabels {
		pointers[app] = "/spec/appLabels/" + app
	}
	placed := placedApps(group)
	for app, pointer := range pointers {
		if !slices.Contains(placed, app) {
			v.warnings = append(v.warnings, d.Place.Violation(pointer, "this app is not in any placement"+suggest(app, placed, "")).String())
		}
	}
}

func placedApps(group *intent.GroupSpec) (apps []string) {
	for _, p := range group.Placements {
		apps = append(apps, p.App)
	}
	return apps
}

// appOf returns the app that an intent refers to and the app's group, or empty values.
func appOf(o *intent.Object) (app string, group intent.Path) {
	switch spec := o.Spec.(type) {
	case *v1.ServiceSpec:
		return spec.App, o.Path.Group()
	case *v1.ExternalServiceSpec:
		return spec.App, o.Path.Group()
	case *intent.ClientSpec:
		return spec.App, intent.ClientGroup(o)
	}
	return "", ""
}

// suggest returns a "did you mean" suffix for an unknown name. If no known name is similar, it returns
// otherwise.
func suggest(name string, known []string, otherwise string) string {
	if similar := document.FindSimilar(name, known); len(similar) > 0 {
		return "; did you mean " + similar[0] + "?"
	}
	return otherwise
}
