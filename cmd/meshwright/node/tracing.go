package node

import (
	"cmp"
	"context"
	"fmt"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/contrib/propagators/b3"
	"go.opentelemetry.io/contrib/propagators/jaeger"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	semconv "go.opentelemetry.io/otel/semconv/v1.37.0"
)

// startTracing sends spans to an OTLP collector such as Jaeger, if one is configured. Without a collector,
// callers' trace contexts are still propagated to the node's outgoing calls.
func (n *Node) startTracing(ctx context.Context) error {
	// EMCO sends B3 headers. If a request contains several formats, the last propagator wins.
	otel.SetTextMapPropagator(propagation.NewCompositeTextMapPropagator(jaeger.Jaeger{}, b3.New(), propagation.TraceContext{}))
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) {
		n.log.Warn("failed to send traces", "error", err.Error())
	}))
	otel.SetLogger(logr.FromSlogHandler(n.log.Handler())) // an Istio package has redirected it to Istio's logger
	endpoint := n.config.OTLPEndpoint
	if endpoint == "" {
		return nil
	}
	exporter, err := otlptracegrpc.New(ctx, otlptracegrpc.WithEndpointURL(endpoint))
	if err != nil {
		return fmt.Errorf("open trace exporter to %s: %w", endpoint, err)
	}
	// The last option wins, so the OTEL_* environment variables take precedence.
	described, err := resource.New(ctx, resource.WithHost(), resource.WithAttributes(
		semconv.ServiceName("meshwright"), semconv.ServiceInstanceID(cmp.Or(n.config.AdvertiseAddr, n.config.RaftAddr)),
	), resource.WithFromEnv())
	if err != nil {
		return fmt.Errorf("create the tracing resource for this node: %w", err)
	}
	provider := sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter), sdktrace.WithResource(described))
	otel.SetTracerProvider(provider)
	n.onStop(provider.Shutdown)
	return nil
}
