package intentapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// reportInterval is the time after which a report that says nothing new is stored again,
// so that its time shows that the installer is alive.
const reportInterval = time.Hour

// postReport stores an installer's report about a bundle. The store keeps only the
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
	_, err = r.Propose(state.Command{Kind: state.Acknowledge, At: next.At, Acknowledgments: []intent.Acknowledgment{next}})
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
	var report response.BundleReport
	if json.Unmarshal(text, &report) != nil {
		return next, problem.Malformed(field.Violation{Field: "/revision", Message: "must be a whole number from 0, and not so large"})
	}
	next.Revision = report.Revision
	next.Version, _, _ = strings.Cut(strings.Trim(report.Hash, `"`), ".") // the same for all formats
	for i, o := range report.Objects {
		switch o.State {
		case "Applied", "Deleted":
		case "Failed":
			next.Failed++
			next.Failures = append(next.Failures, o.FailedObject)
		default:
			return next, problem.Malformed(field.Violation{Field: fmt.Sprintf("/objects/%d/state", i), Message: "must be Applied, Failed or Deleted"})
		}
	}
	next.Truncate()
	return next, nil
}
