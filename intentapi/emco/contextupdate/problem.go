package contextupdate

import (
	"net/http"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
)

// callerStatus returns the gRPC error for an authentication, authorization or temporary problem. It returns nil
// if the request itself is at fault.
func callerStatus(p *problem.Problem) error {
	code, ok := map[int]codes.Code{
		http.StatusUnauthorized:       codes.Unauthenticated,
		http.StatusForbidden:          codes.PermissionDenied,
		http.StatusTooManyRequests:    codes.ResourceExhausted,
		http.StatusServiceUnavailable: codes.Unavailable,
		http.StatusGatewayTimeout:     codes.Unavailable,
	}[p.Status]
	if !ok {
		return nil
	}
	return status.Error(code, describe(p))
}

// maxDetails bounds how many violations or clusters a message lists.
const maxDetails = 10

// describe formats a problem and its violations as one string.
func describe(p *problem.Problem) string {
	// omit the field, which refers to a body that the caller never saw
	return p.Detail + list(p.Errors, func(v field.Violation) string { return v.Message })
}

// list formats up to maxDetails items, each preceded by "; ".
func list[T any](items []T, text func(T) string) string {
	var b strings.Builder
	for i, item := range items {
		if i == maxDetails {
			b.WriteString("; " + abbrev.More(len(items)-i))
			break
		}
		b.WriteString("; " + text(item))
	}
	return b.String()
}
