package contextupdate

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
)

// api calls the REST API of this node in the name of whoever sent a gRPC call: with its
// certificate or token. So the same roles count, and the audit log has the same names.
type api struct {
	handler    http.Handler
	tls        *tls.ConnectionState
	remoteAddr string
	host       string
	header     http.Header
}

// newAPI returns the API for the caller whose gRPC call has ctx.
func newAPI(ctx context.Context, handler http.Handler) *api {
	a := &api{handler: handler, header: http.Header{}}
	if p, ok := peer.FromContext(ctx); ok {
		a.remoteAddr = p.Addr.String()
		if info, ok := p.AuthInfo.(credentials.TLSInfo); ok {
			a.tls = &info.State
		}
	}
	received, _ := metadata.FromIncomingContext(ctx)
	a.host = strings.Join(received.Get(":authority"), "")
	for _, name := range []string{"Authorization", "Traceparent", "Tracestate", "Origin", "Sec-Fetch-Site"} { // the last two: from a web page
		if values := received.Get(name); len(values) > 0 {
			a.header[name] = values
		}
	}
	return a
}

// call sends a request, and reads the answer into out. An error answer is a
// *[problem.Problem].
func (a *api) call(ctx context.Context, method, path string, body, out any) error {
	var text bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&text).Encode(body); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, path, &text)
	if err != nil {
		return err
	}
	req.Header, req.Host, req.RemoteAddr, req.TLS = a.header.Clone(), a.host, a.remoteAddr, a.tls
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	answer := &answer{header: http.Header{}}
	a.handler.ServeHTTP(answer, req)
	if answer.status >= http.StatusBadRequest {
		p := &problem.Problem{}
		if err := json.Unmarshal(answer.body.Bytes(), p); err != nil {
			return fmt.Errorf("%s %s: status %d", method, path, answer.status)
		}
		return p
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(answer.body.Bytes(), out)
}

// answer keeps the answer to a request.
type answer struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (a *answer) Header() http.Header { return a.header }

func (a *answer) WriteHeader(status int) { a.status = status }

func (a *answer) Write(p []byte) (int, error) { return a.body.Write(p) }

// callerStatus returns the gRPC status of a problem with the caller or with the moment,
// and nil for one with the request itself.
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

// describe returns a problem with its violations as one text.
func describe(p *problem.Problem) string {
	return p.Detail + list(p.Errors, func(v field.Violation) string { return v.Message }) // its field is in a body that the caller never saw
}

// list returns the text of the first items, each after a separator.
func list[T any](items []T, text func(T) string) string {
	var b strings.Builder
	for i, item := range items {
		if i == maxDetails {
			fmt.Fprintf(&b, "; and %d more", len(items)-i)
			break
		}
		b.WriteString("; " + text(item))
	}
	return b.String()
}
