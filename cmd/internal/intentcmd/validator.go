package intentcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/documents"
	"github.com/meshwright/meshwright/intentapi/parse"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// maxRejections limits how many times the documents are applied. Several attempts are needed because the store
// reports only the first conflict in a transaction.
const maxRejections = 50

// A validator has no rules of its own. It applies the documents to a [memoryStore], and after each rejection
// applies them again without the rejected document.
type validator struct {
	validationReport
	store    memoryStore
	accepted *diff.Diff // the write that the store has accepted

	docs     []parse.Item // excludes the rejected documents
	refused  []parse.Item
	isUnread bool // some documents could not be parsed, and may describe anything
}

// validate checks the documents in files.
func validate(ctx context.Context, files []document.File) (*validationReport, error) {
	docs, err := parse.Files(files, parse.AdminLimits)
	err = cmp.Or(err, docs.CheckNotEmpty())
	v := &validator{store: memoryStore{state.New()}, isUnread: err != nil}
	if v.isUnread {
		v.addErrors(err)
	}

	paths := map[intent.Path]bool{}
	for _, d := range docs.Items {
		if d.EMCO != nil || !d.Path.IsEntry() {
			paths[d.Path] = true
		}
		v.addDocument(d)
	}
	v.objects = len(paths)
	v.warnings = docs.SkipWarnings()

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
			if missing := assumed.describe(); len(missing) > 0 {
				v.unchecked = append(v.unchecked, "anything that depends on objects outside the files: "+strings.Join(missing, "; "))
			}
			return &v.validationReport, nil
		}
	}
	v.unchecked = append(v.unchecked, fmt.Sprintf("conflicts beyond the first %d, and all warnings", maxRejections))
	return &v.validationReport, nil
}

// addDocument validates d's fields in isolation, so that its errors are found even if its parent is rejected.
func (v *validator) addDocument(d parse.Item) {
	if d.Object != nil && secrets.HasFingerprint(d.Object) {
		v.unchecked = append(v.unchecked, fmt.Sprintf("%s: the certificates, because the private key is given as a fingerprint and only the hub has the key",
			d.Place))
		d.Object = secrets.WithoutCertificates(d.Object, unknown+"secret")
		if d.Object == nil {
			return
		}
	}
	if _, err := documents.NewChangeSet([]parse.Item{d}, "", v.store.state.Get); err != nil {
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
	parse.SortParentsFirst(objects)
	change, err := documents.NewChangeSet(objects, "", v.store.state.Get)
	if err != nil {
		v.refuseAll(err)
		return false, nil
	}

	result, sources, err := v.store.submit(ctx, change)
	if err == nil {
		v.accepted = result.Diff
		v.warnings = append(v.warnings, slices.DeleteFunc(result.Warnings, assumed.mayCauseWarning)...)
		return true, nil
	}
	if problem.From(err).Status >= http.StatusInternalServerError {
		return false, err
	}
	v.refuse(sources, err, assumed)
	return false, nil
}

// refuse removes the documents that caused a rejection from v.docs, and records their errors.
func (v *validator) refuse(sources []*parse.Item, err error, assumed *assumptions) {
	isConsequence := false
	if rejection, ok := errors.AsType[*intent.Error](err); ok {
		isConsequence = v.mayFollowFromErrors(rejection)
		qualifyMissing(rejection)
	}

	rejected, err := documents.LocateRejection(err, sources)
	i := v.indexOf(rejected)
	if i < 0 {
		v.refuseAll(err)
		return
	}
	v.docs = slices.Delete(v.docs, i, i+1)

	if missing := assumed.missingAbove(rejected.Path); missing != "" {
		v.refuseOrphans(*rejected, missing)
		return
	}
	if !isConsequence {
		v.addErrors(err)
	}
	v.refused = append(v.refused, *rejected)
}

// indexOf returns the index of d in v.docs, or -1 if d is nil or a stand-in.
func (v *validator) indexOf(d *parse.Item) int {
	if d == nil {
		return -1
	}
	return slices.IndexFunc(v.docs, func(other parse.Item) bool {
		return other.Path == d.Path && other.Object == d.Object && other.EMCO == d.EMCO
	})
}

// refuseAll records a rejection that concerns no particular document.
func (v *validator) refuseAll(err error) {
	v.addErrors(err)
	v.refused = append(v.refused, v.docs...)
	v.docs = nil
}

// addErrors records the violations of a rejection.
func (v *validator) addErrors(rejection error) {
	p := problem.From(rejection)
	if len(p.Errors) == 0 {
		v.errors = append(v.errors, p.Detail)
	}
	for _, violation := range p.Errors {
		v.errors = append(v.errors, violation.String())
	}
}

// qualifyMissing says where the missing objects were not found, because they may exist on the hub. A route's violations
// end with a remedy instead.
func qualifyMissing(rejection *intent.Error) {
	for i, violation := range rejection.Violations {
		if violation.Missing != "" && rejection.Path.Kind() != intent.KindRoute {
			rejection.Violations[i].Message += " in the files"
		}
	}
}

// refuseOrphans reports an error for first and for every other document whose ancestor is missing, and removes
// those documents from v.docs.
func (v *validator) refuseOrphans(first parse.Item, missing intent.Path) {
	var names []string
	for _, d := range slices.Concat(v.docs, v.refused) {
		if d.Path.Kind() == missing.Kind() {
			names = append(names, document.FullName(d.Path))
		}
	}
	message := document.Name(missing) + " is not described in any file" + suggest(document.FullName(missing), names,
		"; correct the name or add its file")
	isBelow := func(d parse.Item) bool { return d.Path.IsWithin(missing) }
	for _, d := range append([]parse.Item{first}, v.docs...) {
		if isBelow(d) {
			v.refused = append(v.refused, d)
			v.errors = append(v.errors, d.Place.DocumentStart().String()+": "+message)
		}
	}
	v.docs = slices.DeleteFunc(v.docs, isBelow)
}

// mayFollowFromErrors reports whether a route may have been rejected only because a client or mirror that it refers to
// is invalid.
func (v *validator) mayFollowFromErrors(rejection *intent.Error) bool {
	if rejection.Path.Kind() != intent.KindRoute || len(rejection.Violations) == 0 {
		return false
	}
	for _, violation := range rejection.Violations {
		if violation.Missing == "" || !v.mayBeInvalid(intent.Path(violation.Missing)) {
			return false
		}
	}
	return true
}

// mayBeInvalid reports whether the files may contain an invalid document for p.
func (v *validator) mayBeInvalid(p intent.Path) bool {
	return v.isUnread || slices.ContainsFunc(v.refused, func(d parse.Item) bool { return d.Path == p })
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

	byPath := map[intent.Path]parse.Item{}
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

	warnings, unanalyzed, err := lint.AllWriteWarnings(ctx, v.accepted)
	if err != nil {
		return err
	}
	if unanalyzed > 0 {
		v.unchecked = append(v.unchecked, fmt.Sprintf("the findings of Istio's analyzers on %s; validate fewer files at a time",
			cli.Count(unanalyzed, "cluster")))
	}

	for p, d := range byPath {
		if o := st.Get(p); o != nil && p.Kind() == intent.KindService && d.EMCO == nil {
			for _, problem := range lint.OmittedTargetPorts(st, o) {
				warnings = append(warnings, lint.Warning{Problem: problem})
			}
		}
	}
	for _, w := range warnings {
		d, isDescribed := byPath[w.Intent]
		isAffected := func(refused parse.Item) bool { return w.Intent.IsWithin(refused.Path.Document()) }
		if !isDescribed || slices.ContainsFunc(v.refused, isAffected) {
			continue
		}
		if !assumed.mayCauseProblem(w) {
			w.Clusters = assumed.realClusters(w.Clusters)
			v.warnings = append(v.warnings, locateWarning(st, d, w))
		}
	}
	return nil
}

// locateWarning returns w with its position in d. For an app that may be misspelled, it suggests a placed app.
func locateWarning(st *state.State, d parse.Item, w lint.Warning) warning.Warning {
	pointer := ""
	advice := ""
	if app, group := appOf(st.Get(w.Intent)); w.Name == warning.AppNotPlaced && st.Get(group) != nil {
		if placed := placedApps(st.Get(group).GroupSpec()); !slices.Contains(placed, app) {
			pointer = "/spec/app"
			advice = suggest(app, placed, "")
		}
	}

	subject := d.Place.Violation(pointer, "").Position.String() + ": " + document.Name(w.Intent)
	if len(w.Clusters) > 0 {
		subject += " on " + topology.DescribeClusters(st, w.Clusters)
	}
	return warning.New(w.Name, w.Intent, w.Message+advice).WithSubject(subject)
}

// checkApps warns about apps that a group describes under a name that resembles a placed app's. If the name is misspelled, the
// real app has a different identity than the author intended.
func (v *validator) checkApps(d parse.Item, group *intent.GroupSpec) {
	pointers := map[string]string{}
	for app := range group.ServiceAccounts {
		pointers[app] = "/spec/serviceAccounts/" + app
	}
	for app := range group.AppLabels {
		pointers[app] = "/spec/appLabels/" + app
	}
	placed := placedApps(group)
	for app, pointer := range pointers {
		advice := suggest(app, placed, "")
		if slices.Contains(placed, app) || advice == "" {
			continue
		}
		violation := d.Place.Violation(pointer, "this app is not in any placement"+advice)
		v.warnings = append(v.warnings, warning.New(warning.AppMisspelled, d.Path, violation.String()))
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
