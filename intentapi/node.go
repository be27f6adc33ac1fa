package intentapi

import (
	"context"
	"log/slog"
	"net/http"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/problem"
)

// getHealth says that the process answers.
func getHealth(*request) (*rest.Response, error) {
	return &rest.Response{Status: http.StatusOK, Body: map[string]string{"status": "alive"}}, nil
}

// IsReady reports whether this node can serve. Whoever has to know, inside the process or
// outside, gets the answer of /readyz.
func (a *API) IsReady() bool { return len(a.missingParts()) == 0 }

// missingParts returns why this node can't serve.
func (a *API) missingParts() []field.Violation {
	var missing []field.Violation
	if err := a.Store.Available(); err != nil {
		missing = append(missing, field.Violation{Field: "/store", Message: err.Error()})
	}
	if !a.Snapshots.IsReady() {
		missing = append(missing, field.Violation{Field: "/configuration", Message: "the clusters' configuration has not been built yet"})
	}
	return missing
}

// getReadiness says whether this node can serve, and if not, what is missing.
func getReadiness(r *request) (*rest.Response, error) {
	if missing := r.missingParts(); len(missing) > 0 {
		return nil, problem.Unavailable(1, "this node is not ready", missing...)
	}
	return &rest.Response{Status: http.StatusOK, Body: map[string]string{"status": "ready"}}, nil
}

// getMetrics serves the Prometheus metrics of the process.
func getMetrics(r *request) (*rest.Response, error) {
	return &rest.Response{Stream: func(w http.ResponseWriter) error {
		r.Metrics.ServeHTTP(w, r.Gin.Request)
		return nil
	}}, nil
}

// getLogLevel returns the lowest level that this node logs.
func getLogLevel(r *request) (*rest.Response, error) {
	return &rest.Response{Status: http.StatusOK, Body: map[string]string{"level": strings.ToLower(r.LogLevel.Level().String())}}, nil
}

// putLogLevel changes the lowest level that this node logs, until it restarts.
func putLogLevel(r *request) (*rest.Response, error) {
	body, err := r.ReadForm("LogLevel")
	if err != nil {
		return nil, err
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	level, isKnown := map[string]slog.Level{
		"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "error": slog.LevelError,
	}[body["level"].(string)]
	if !isKnown {
		return nil, problem.Malformed(field.Violation{Field: "/level", Message: "must be debug, info, warn or error"})
	}
	// The log says who changed the level, even if the new one hides such events.
	last := r.LogLevel.Level()
	r.LogLevel.Set(min(last, level))
	r.Logger.WarnContext(r.Context, "log level changed", "from", last.String(), "to", level.String(), "by", r.Caller.Name, "request_id", r.ID)
	r.LogLevel.Set(level)
	return getLogLevel(r)
}

func getOpenAPIYAML(r *request) (*rest.Response, error) {
	return &rest.Response{Status: http.StatusOK, Raw: r.decoder.Document.YAML, ContentType: "application/yaml"}, nil
}

func getOpenAPIJSON(r *request) (*rest.Response, error) {
	text, err := r.decoder.Document.JSON()
	return &rest.Response{Status: http.StatusOK, Raw: text, ContentType: "application/json"}, err
}

// getDocumentation returns the OpenAPI document as a web page.
func getDocumentation(r *request) (*rest.Response, error) {
	page, err := r.decoder.Document.Page()
	if err != nil {
		return nil, err
	}
	r.Gin.Header("Content-Security-Policy", openapi.PagePolicy)
	r.Gin.Header("Referrer-Policy", "no-referrer")
	return &rest.Response{Status: http.StatusOK, Raw: page, ContentType: "text/html; charset=utf-8"}, nil
}

// Members changes which nodes the store has. Errors are refusals,
// *[intent.Error], or those of [Store.Propose].
type Members interface {
	// Members returns the nodes that this one knows.
	Members(context.Context) []intent.Member
	// IsLeader reports whether this node is the leader.
	IsLeader() bool
	// InviteMember adds the node at an address, which must be waiting to join.
	InviteMember(ctx context.Context, address string) (intent.Member, error)
	// PromoteMember makes a voter of a read replica.
	PromoteMember(ctx context.Context, id string) error
	// RemoveMember removes a node for good.
	RemoveMember(ctx context.Context, id string) error
}

const memberTemplate = "/v2/members/{member}"

func listMembers(r *request) (*rest.Response, error) {
	return &rest.Response{Status: http.StatusOK, Body: r.Members.Members(r.Context)}, nil
}

func inviteMember(r *request) (*rest.Response, error) {
	body, err := r.ReadForm("Invitation")
	if err != nil {
		return nil, err
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	member, err := r.Members.InviteMember(r.Context, body["address"].(string))
	if err = r.RecordOutcome(nil, 0, err); err != nil {
		return nil, err
	}
	return &rest.Response{Status: http.StatusCreated, Body: member, Location: "/v2/members"}, nil
}

func promoteMember(r *request) (*rest.Response, error) {
	return r.changeMember(r.Members.PromoteMember)
}

func removeMember(r *request) (*rest.Response, error) { return r.changeMember(r.Members.RemoveMember) }

// changeMember applies a change to the member in the request's URL.
func (r *request) changeMember(change func(ctx context.Context, id string) error) (*rest.Response, error) {
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	if err := r.RecordOutcome(nil, 0, change(r.Context, r.Gin.Param("member"))); err != nil {
		return nil, err
	}
	return &rest.Response{Status: http.StatusNoContent}, nil
}
