package calls

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/snapshot/review/audit"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// answerTime is the part of a tenant's time limit that is kept for finishing a truncated answer.
const answerTime = 15 * time.Second

// getCallerPeriods lists who could call a service during a period.
func getCallerPeriods(r *request) (*rest.Response, error) {
	question, err := r.serviceQuestion()
	if err != nil {
		return nil, err
	}
	if question.Service == "" {
		return nil, rest.InvalidParameter("service", "must name a service such as service/catalog, because a host may have changed its owner")
	}
	if !r.CanRead(question.Service) || !r.HasExisted(question.Service) {
		return nil, r.NotFound(handler.ReferenceTo(question.Service), response.WithDeleted)
	}

	q := audit.Query{Question: question, To: r.State, ContextOf: r.pastQueryContext}
	if q.From, err = r.RevisionAt(r.Gin.Query("from"), "?from"); err != nil {
		return nil, err
	}
	to, hasEnd := r.Gin.GetQuery("to")
	if start, isTime := r.TimeOf(r.Gin.Query("from")); isTime {
		if end, isEndTime := r.TimeOf(cmp.Or(to, "0s")); isEndTime && !start.Before(end) {
			return nil, rest.InvalidParameter("from", "must be before the end of the period, "+end.UTC().Format(time.RFC3339)+
				": a date means the start of that day")
		}
	}
	if hasEnd {
		if q.To, err = r.StateAt("", to, "?to"); err != nil {
			return nil, err
		}
	}
	if q.From > q.To.Revision() {
		return nil, rest.InvalidParameter("from",
			"is revision "+q.From.String()+", but the period ends at revision "+q.To.Revision().String())
	}
	r.Present = r.State
	q.IsExhausted = func() bool {
		deadline, isLimited := r.Context.Deadline()
		return isLimited && time.Until(deadline) < answerTime
	}

	periods, err := audit.ListPeriods(r.Context, q)
	if errors.Is(err, traffic.ErrTooLarge) {
		return nil, tooManyCallers()
	} else if err != nil {
		return nil, err
	}
	periods.Notes = append(periods.Notes, "This answer describes what was declared, and when each cluster was assigned it.", offlineNote)
	periods.Notes = append(periods.Notes, dateNotes(to)...)
	return &rest.Response{Status: http.StatusOK, Body: periods}, nil
}
