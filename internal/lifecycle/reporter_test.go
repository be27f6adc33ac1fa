package lifecycle_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/meshwright/meshwright/api/orchestratorpb"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/grpctest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// received is a fake orchestrator that rejects the first events that it receives.
type received struct {
	orchestratorpb.UnimplementedLifecycleObserverServer
	refuse int
	events chan *orchestratorpb.LifecycleEvent
}

func newReceived() *received {
	return &received{refuse: 1, events: make(chan *orchestratorpb.LifecycleEvent, 10)}
}

func (r *received) take(event *orchestratorpb.LifecycleEvent, authorization string) error {
	r.events <- event
	if authorization != "Bearer secret" {
		return errors.New("no token")
	}
	if r.refuse--; r.refuse >= 0 {
		return errors.New("not now")
	}
	return nil
}

func (r *received) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	body, err := io.ReadAll(req.Body)
	event := &orchestratorpb.LifecycleEvent{}
	if err = errors.Join(err, protojson.Unmarshal(body, event)); err == nil {
		err = r.take(event, req.Header.Get("Authorization"))
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
	}
}

func (r *received) ReportLifecycle(ctx context.Context, event *orchestratorpb.LifecycleEvent) (*orchestratorpb.LifecycleResponse, error) {
	md, _ := metadata.FromIncomingContext(ctx)
	if err := r.take(event, strings.Join(md.Get("authorization"), "")); err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	return &orchestratorpb.LifecycleResponse{}, nil
}

func newReporter(t *testing.T, stopTimeout time.Duration, c lifecycle.Credentials, urls ...string) *lifecycle.Reporter {
	t.Helper()
	var observers []lifecycle.Observer
	for _, u := range urls {
		o, err := lifecycle.NewObserver(u, c)
		if err != nil {
			t.Fatal(err)
		}
		observers = append(observers, o)
	}
	return lifecycle.New(lifecycle.Config{
		Observers: observers, Member: "hub-1:9019", Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(),
		Generators: func() []string { return []string{"istio"} }, Revision: func() uint64 { return 7 }, StopTimeout: stopTimeout,
	})
}

// TestReports checks that an orchestrator receives one ready event and one stopping event from the node, over
// both HTTP and gRPC. The orchestrator rejects the first attempt, so the node must resend the same event.
func TestReports(t *testing.T) {
	authority := accesstest.NewCA(t)
	token := testfile.Temp(t, "secret\n")

	byHTTP := newReceived()
	web := httptest.NewServer(byHTTP)
	defer web.Close()

	byGRPC := newReceived()
	server := grpc.NewServer(grpc.Creds(credentials.NewServerTLSFromCert(new(authority.ServerCertificate()))))
	orchestratorpb.RegisterLifecycleObserverServer(server, byGRPC)

	r := newReporter(t, time.Minute, lifecycle.Credentials{CAFile: authority.CAFile, TokenFile: token}, web.URL+"/nodes?key=hidden", "grpcs://"+grpctest.Serve(t, server))
	ready := make(chan struct{})
	stop := background.Run(t, func(ctx context.Context) error { return r.Run(ctx, ready) })
	for _, report := range r.Reports() {
		if report.Event != "" || strings.Contains(report.Name, "hidden") {
			t.Errorf("before the node is ready: %+v", report)
		}
	}
	close(ready)
	for _, orchestrator := range []*received{byHTTP, byGRPC} {
		first, again := <-orchestrator.events, <-orchestrator.events
		if first.GetId() == "" || first.GetId() != again.GetId() || again.GetState() != orchestratorpb.LifecycleEvent_READY ||
			again.GetMember() != "hub-1:9019" || again.GetRevision() != 7 || !slices.Equal(again.GetGenerators(), []string{"istio"}) {
			t.Errorf("the orchestrator gets %v, then %v", first, again)
		}
	}
	wait.True(t, "all orchestrators have taken the event", func() bool {
		return !slices.ContainsFunc(r.Reports(), func(r response.OrchestratorStatus) bool { return !r.Taken || r.Attempts < 2 || r.Event != "ready" })
	})
	stop()
	for _, orchestrator := range []*received{byHTTP, byGRPC} {
		for (<-orchestrator.events).GetState() != orchestratorpb.LifecycleEvent_STOPPING {
			// On a slow machine, the node may have sent extra copies of the first event.
		}
	}
}

// TestSilentOrchestrator checks that an orchestrator that never responds does not block the node's shutdown.
func TestSilentOrchestrator(t *testing.T) {
	listener := process.Listen(t) // never accepts connections
	r := newReporter(t, 100*time.Millisecond, lifecycle.Credentials{}, "http://"+listener.Addr().String())
	ctx, stop := context.WithCancel(t.Context())
	ready, done := make(chan struct{}), make(chan error)
	close(ready)
	go func() { done <- r.Run(ctx, ready) }()
	wait.True(t, "the event is being sent", func() bool { return r.Reports()[0].Event != "" })
	stop()
	select {
	case err := <-done:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(30 * time.Second):
		t.Fatal("the node waits for the orchestrator")
	}
	if last := r.Reports()[0]; last.Taken || last.Event != "stopping" {
		t.Errorf("%+v", last)
	}
}
