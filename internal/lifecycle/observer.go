package lifecycle

import (
	"context"
	"net/http"
	"net/url"

	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/meshwright/meshwright/api/orchestratorpb"
)

// NewObserver returns an observer for the URL address. For http and https URLs, it sends events with POST. For
// grpc and grpcs URLs, it calls the LifecycleObserver service.
func NewObserver(address string, c Credentials) (Observer, error) {
	u, err := ParseURL(address, "http", "https", "grpc", "grpcs")
	if err != nil {
		return nil, err
	}
	if u.Scheme == "grpc" || u.Scheme == "grpcs" {
		return &grpcObserver{u, c}, nil
	}
	return &httpObserver{u, c}, nil
}

// httpObserver sends events as JSON over HTTP.
type httpObserver struct {
	url         *url.URL
	credentials Credentials
}

func (o *httpObserver) Name() string { return DisplayURL(o.url) }

func (o *httpObserver) Observe(ctx context.Context, event *orchestratorpb.LifecycleEvent) error {
	body, err := protojson.Marshal(event)
	if err != nil {
		return err
	}
	return o.credentials.SendJSON(ctx, http.MethodPost, o.url.String(), body)
}

// grpcObserver sends events over gRPC.
type grpcObserver struct {
	url         *url.URL
	credentials Credentials
}

func (o *grpcObserver) Name() string { return DisplayURL(o.url) }

func (o *grpcObserver) Observe(ctx context.Context, event *orchestratorpb.LifecycleEvent) error {
	transport := insecure.NewCredentials()
	if o.url.Scheme == "grpcs" {
		config, err := o.credentials.TLSConfig()
		if err != nil {
			return err
		}
		transport = credentials.NewTLS(config)
	}
	authorization, err := o.credentials.authorization()
	if err != nil {
		return err
	}
	if authorization != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", authorization)
	}
	conn, err := grpc.NewClient(o.url.Host, grpc.WithTransportCredentials(transport), grpc.WithStatsHandler(otelgrpc.NewClientHandler()))
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = orchestratorpb.NewLifecycleObserverClient(conn).ReportLifecycle(ctx, event)
	return err
}
