package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/meshwright/meshwright/api/problem"
)

// Problem is a server's rejection, in the form of RFC 9457.
type Problem struct {
	problem.Problem
}

// HasStatus reports whether an error is a server's answer with an HTTP status.
func HasStatus(err error, status int) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.Status == status
}

// IsNotFound reports whether an error is the server's 404.
func IsNotFound(err error) bool { return HasStatus(err, http.StatusNotFound) }

// parseProblem reads a rejection. An answer that is no problem document, such as a
// proxy's, becomes the detail.
func parseProblem(status int, body []byte) *Problem {
	p := &Problem{}
	if err := json.Unmarshal(body, p); err != nil || p.Title == "" && p.Detail == "" {
		p = &Problem{Problem: problem.Problem{Detail: strings.TrimSpace(truncate(string(body)))}}
	}
	p.Status = status
	if p.Title == "" {
		p.Title = http.StatusText(status)
	}
	return p
}

// IsTemporary reports whether the same request may succeed later, or with another
// server.
func (p *Problem) IsTemporary() bool {
	switch p.Status {
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

// Error has a line for the rejection, one for each violation that does not
// repeat it, and one with advice when the outcome is unknown.
func (p *Problem) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d %s", p.Status, p.Title)
	if p.Detail != "" && p.Detail != p.Title {
		fmt.Fprintf(&b, ": %s", p.Detail)
	}
	for _, v := range p.Errors {
		line := v.String()
		if !strings.HasSuffix(" "+p.Detail, " "+line) {
			b.WriteString("\n  " + line)
		}
	}
	if p.Outcome == "unknown" {
		b.WriteString("\nThe server can't tell whether the write took effect. Run the same command again: it does no harm.")
	}
	if p.RequestID != "" {
		fmt.Fprintf(&b, "\n(request id %s)", p.RequestID)
	}
	return b.String()
}

// truncate shortens a response that a message quotes.
func truncate(s string) string {
	if len(s) > 500 {
		return s[:500] + "…"
	}
	return s
}
