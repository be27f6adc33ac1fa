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

// tracerName names this package's spans. Each use asks for the tracer anew, because
// a tracer belongs to the provider that was set when it was made.
const tracerName = "github.com/meshwright/meshwright/raftstore"

// startSpan starts a span below that of ctx. Without one, or if its trace is not
// sampled, there is no span, and the call costs next to nothing.
func startSpan(ctx context.Context, name string) (context.Context, trace.Span) {
	if !trace.SpanContextFromContext(ctx).IsSampled() {
		return ctx, noop.Span{}
	}
	return otel.Tracer(tracerName).Start(ctx, name)
}

// traceParentKey is the name of W3C's header.
const traceParentKey = "traceparent"

// traceParent returns the context of a span as W3C's header has it, "" for no span.
func traceParent(span trace.Span) string {
	if !span.SpanContext().IsSampled() {
		return ""
	}
	header := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(trace.ContextWithSpan(context.Background(), span), header)
	return header[traceParentKey]
}

// startApplySpan starts the span of an outcome that is applied, if its trace is sampled.
// It returns the context of the span, as the parent of later spans, and a function
// that ends the span. The entries that a starting node applies again have no spans: their
// traces are over.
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
