package intentapi

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/conflict"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/problem"
)

// postKeyValues sets the gateways of a cluster from EMCO's key-value pairs.
func postKeyValues(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	body, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	pairs, fields, err := r.decodeKeyValues(body)
	if err != nil {
		return nil, err
	}
	done, err := r.updateObject(p, []any{"kv-pairs", p, pairs}, func(old *intent.Object) (*intent.Object, error) {
		return setKeyValues(p, old, pairs, fields)
	})
	if err != nil || !done.isStored() {
		return done.pendingResponse(), err
	}
	resp, err := objectResponse(done)
	if resp != nil {
		resp.Status = http.StatusCreated
	}
	return resp, err
}

// setKeyValues returns a cluster with the gateways that the pairs describe. Fields maps
// a pair's key to its JSON pointer in the body.
func setKeyValues(p intent.Path, old *intent.Object, pairs, fields map[string]string) (*intent.Object, error) {
	if old == nil {
		return nil, objectNotFound(p)
	}
	spec, err := old.Spec.(*intent.ClusterSpec).WithKeyValues(pairs)
	if err != nil {
		var refusal *intent.Error
		if errors.As(err, &refusal) {
			for i, v := range refusal.Violations {
				refusal.Violations[i].Field = fields[v.Field]
			}
			problem.SortViolations(refusal.Violations)
		}
		return nil, err
	}
	next := *old
	next.Spec = spec
	return &next, next.Validate()
}

// decodeKeyValues reads the pairs from a body in EMCO's form, or from a plain object.
// Fields maps the JSON pointer of a key in a plain object to that in the body.
func (a *API) decodeKeyValues(body any) (pairs, fields map[string]string, err error) {
	members, _ := body.(map[string]any)
	schema := "KeyValueMap"
	if _, ok := members["spec"]; ok {
		schema = "KeyValuePairs"
	}
	if violations := a.decoder.Document.Check(schema, body); len(violations) > 0 {
		return nil, nil, problem.Malformed(violations...)
	}
	pairs, fields = map[string]string{}, map[string]string{}
	var violations []field.Violation
	add := func(parent string, group map[string]any) {
		for key, value := range group {
			if _, ok := pairs[key]; ok {
				violations = append(violations, field.Violation{Field: parent + "/" + problem.EscapePointer(key), Message: "is given more than once"})
			}
			switch v := value.(type) {
			case string:
				pairs[key] = v
			case json.Number:
				pairs[key] = v.String()
			}
			fields["/"+problem.EscapePointer(key)] = parent + "/" + problem.EscapePointer(key)
		}
	}
	if schema == "KeyValueMap" {
		add("", members)
	} else {
		for i, group := range members["spec"].(map[string]any)["kv"].([]any) {
			add("/spec/kv/"+strconv.Itoa(i), group.(map[string]any))
		}
	}
	if len(violations) > 0 {
		problem.SortViolations(violations)
		return nil, nil, problem.Malformed(violations...)
	}
	return pairs, fields, nil
}

// updateObject replaces an object with what update makes of the current one, which is
// nil if there is none. If somebody else changes the object meanwhile, it calls update
// again. Content is what the request says: an Idempotency-Key stands for that, and not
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
	err = conflict.Retry(r.Store, func(set *intent.Set) error {
		r.Set = set
		old := set.Get(p)
		o, err := update(old)
		if err != nil {
			return err
		}
		op := intent.Op{Method: intent.Put, Path: p, Object: o}
		op.IfMatch, op.IfNoneMatch = requireVersion(old, ifMatch, ifNoneMatch)
		command.Ops = []intent.Op{op}
		done, err = r.commit(command)
		return locateViolations(err, p)
	})
	return done, err
}

// newUpdateCommand returns the command of an update, without its operation. The digest
// is that of the request's content, because the operation depends on the current object.
func (r *request) newUpdateCommand(content []any) (intent.Command, error) {
	key, err := r.IdempotencyKey()
	if err != nil || key == "" {
		return intent.Command{}, err
	}
	text, err := manifest.EncodeJSON(content)
	sum := sha256.Sum256(text)
	return intent.Command{ID: key, Digest: base64.RawStdEncoding.EncodeToString(sum[:])}, err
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

// reportInterval is the time after which a report that says nothing new is stored again,
// so that its time shows that the installer is alive.
const reportInterval = time.Hour

// bundleReport is the body of a report.
type bundleReport struct {
	Revision intent.Revision `json:"revision"`
	Hash     string          `json:"hash"`
	Objects  []struct {
		intent.FailedObject
		State deliveryState `json:"state"`
	} `json:"objects"`
}

// postReport stores what an installer has applied of a bundle. The store keeps only the
// objects that failed, and only changes: a report costs it little.
func postReport(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	next, err := r.readReport(p)
	if err != nil {
		return nil, err
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	set := r.Store.Set()
	if set.Get(p) == nil {
		return nil, objectNotFound(p)
	}
	done := &rest.Response{Status: http.StatusNoContent}
	if last := set.Acknowledged(p)[intent.BundleType]; next.At.Sub(last.At) < reportInterval && next.Version == last.Version && next.Failed == last.Failed && slices.Equal(next.Failures, last.Failures) {
		return done, nil
	}
	_, err = r.Propose(intent.Command{Kind: intent.Acknowledge, At: next.At, Acknowledgments: []intent.Acknowledgment{next}})
	return done, err
}

// readReport returns the report in the request's body as the store keeps it.
func (r *request) readReport(cluster intent.Path) (intent.Acknowledgment, error) {
	next := intent.Acknowledgment{Cluster: cluster, Type: intent.BundleType, At: r.CommandTime()}
	body, err := r.ReadForm("BundleReport")
	if err != nil {
		return next, err
	}
	text, err := json.Marshal(body)
	if err != nil {
		return next, err
	}
	var report bundleReport
	if json.Unmarshal(text, &report) != nil {
		return next, problem.Malformed(field.Violation{Field: "/revision", Message: "must be a whole number from 0, and not so large"})
	}
	next.Revision = report.Revision
	next.Version, _, _ = strings.Cut(strings.Trim(report.Hash, `"`), ".") // the same for all formats
	for i, o := range report.Objects {
		switch o.State {
		case stateApplied, "Deleted":
		case stateFailed:
			next.Failed++
			next.Failures = append(next.Failures, o.FailedObject)
		default:
			return next, problem.Malformed(field.Violation{Field: fmt.Sprintf("/objects/%d/state", i), Message: "must be Applied, Failed or Deleted"})
		}
	}
	next.Truncate()
	return next, nil
}
