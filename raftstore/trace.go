package raftstore

import (
	"context"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// tracerName is the name of this package's tracer. The tracer is looked up on each use, because a tracer stays
// bound to the provider that was set when it was created.
const tracerName = "github.com/meshwright/meshwright/raftstore"

// startSpan starts a child of the span in ctx. If ctx has no span or its trace is not sampled, it cheaply
// returns a no-op span.
func startSpan(ctx context.Context, name string) (context.Context, trace.Span) {
	if !trace.SpanContextFromContext(ctx).IsSampled() {
		return ctx, noop.Span{}
	}
	return otel.Tracer(tracerName).Start(ctx, name)
}

// traceParentKey is the name of the W3C Trace Context header.
const traceParentKey = "traceparent"

// traceParent returns span's context as a W3C traceparent header value, or "" if the span is not sampled.
func traceParent(span trace.Span) string {
	if !span.SpanContext().IsSampled() {
		return ""
	}
	header := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(trace.ContextWithSpan(context.Background(), span), header)
	return header[traceParentKey]
}

// startApplySpan starts a span for applying o, if o's trace is sampled. It returns the span's context, for use
// as the parent of later spans, and a function that ends the span. Entries that are replayed at startup have no
// spans, because their traces have ended.
func (f *fsm) startApplySpan(o *state.Outcome) (parent string, end func(intent.Revision)) {
	if o.TraceParent == "" {
		return "", func(intent.Revision) {}
	}
	select {
	case <-f.ready:
	default:
		return "", func(intent.Revision) {}
	}
	ctx := propagation.TraceContext{}.Extract(context.Background(), propagation.MapCarrier{traceParentKey: o.TraceParent})
	_, span := startSpan(ctx, "apply")
	return traceParent(span), func(revision intent.Revision) {
		span.SetAttributes(attribute.Int64("meshwright.revision", int64(revision)))
		span.End()
	}
}
