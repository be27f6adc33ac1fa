package server

import (
	"context"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
)

// tracerName is the name of the tracer for pushes. The tracer itself is not cached, because it would stay bound
// to the process's first provider.
const tracerName = "github.com/meshwright/meshwright/server"

// pushSpan is the trace span for one push, and a child of the span of the build that caused the push. It starts
// with the first response, so a push that sends nothing has no span. Neither does a push whose build is not
// traced.
type pushSpan struct {
	build        trace.SpanContext
	span         trace.Span // nil before start, and without a trace
	types, bytes int
}

func (p *pushSpan) start(s *session) {
	if p.span != nil || !p.build.IsSampled() {
		return
	}
	_, p.span = otel.Tracer(tracerName).Start(trace.ContextWithSpanContext(context.Background(), p.build), "push")
	p.span.SetAttributes(
		attribute.String("meshwright.cluster", s.cluster.ClusterName()),
		attribute.String("meshwright.protocol", s.protocol.name))
}

func (p *pushSpan) end() {
	if p.span == nil {
		return
	}
	p.span.SetAttributes(attribute.Int("meshwright.types", p.types), attribute.Int("meshwright.bytes", p.bytes))
	p.span.End()
}

// sentResponse is a response that belongs to a trace and has no answer yet.
type sentResponse struct {
	push trace.SpanContext
	at   time.Time
}

// response returns the trace data to keep for a response until the client answers it, nil without
// a trace.
func (p *pushSpan) response() *sentResponse {
	if p.span == nil {
		return nil
	}
	return &sentResponse{push: p.span.SpanContext(), at: time.Now()}
}

// recordAnswer records a span for the time that the client took to acknowledge or reject the response.
// rejection is the client's error message, or "" for an ACK. It does nothing if r is nil.
func (r *sentResponse) recordAnswer(typeName, version, rejection string) {
	if r == nil {
		return
	}
	_, span := otel.Tracer(tracerName).Start(trace.ContextWithSpanContext(context.Background(), r.push),
		"acknowledge", trace.WithTimestamp(r.at))
	span.SetAttributes(attribute.String("meshwright.type", typeName), attribute.String("meshwright.version", version))
	if rejection != "" {
		span.SetStatus(codes.Error, rejection)
	}
	span.End()
}
