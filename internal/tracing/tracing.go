// Package tracing traces the hub's calls to other systems, with OpenTelemetry's instrumentation.
package tracing

import (
	"net/http"
	"net/url"

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
)

// Transport returns a transport that records a span for each request that it passes to base. The span's URL has no user
// and no query, either of which may contain a secret.
func Transport(base http.RoundTripper) http.RoundTripper {
	return otelhttp.NewTransport(redactingTransport{base})
}

type redactingTransport struct{ base http.RoundTripper }

func (t redactingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	redacted := url.URL{Scheme: req.URL.Scheme, Host: req.URL.Host, Path: req.URL.Path}
	trace.SpanFromContext(req.Context()).SetAttributes(attribute.String("url.full", redacted.String()))
	return t.base.RoundTrip(req)
}
