package contextupdate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path"
	"runtime/debug"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/contextupdatepb"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/unarystream"
)

// Config configures a Server. All fields are required.
type Config struct {
	API        *intentapi.API
	Store      pipeline.Store
	Etcd       Etcd
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Limits on requests.
const (
	maxMessage = 16 << 10 // in bytes; a call has only three short fields
	maxCalls   = 32       // concurrent calls
)

// Server answers the calls of EMCO's orchestrator.
type Server struct {
	contextupdatepb.UnimplementedContextupdateServer
	Config
	calls   *prometheus.CounterVec
	running chan struct{} // semaphore with one element per call in progress
}

// NewServer returns an http.Handler that serves the contextupdate gRPC service over HTTP/2.
func NewServer(c Config) http.Handler {
	s := &Server{Config: c, running: make(chan struct{}, maxCalls), calls: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "meshwright_emco_calls_total",
		Help: "Calls from EMCO's orchestrator, by method and result: done, refused (the request was rejected), or failed (an authentication, authorization or temporary error).",
	}, []string{"method", "result"})}
	for _, method := range contextupdatepb.Contextupdate_ServiceDesc.Methods {
		for _, result := range []string{"done", "refused", "failed"} {
			s.calls.WithLabelValues(method.MethodName, result) // initialize the series to 0, so that an alert detects the first increase
		}
	}
	c.Registerer.MustRegister(s.calls)
	server := grpc.NewServer(grpc.MaxRecvMsgSize(maxMessage), grpc.StreamInterceptor(s.intercept))
	contextupdatepb.RegisterContextupdateServer(unarystream.Registrar{Server: server}, s)
	withCall := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		server.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), callKey{}, intentapi.Call{API: c.API, Request: r})))
	})
	return http.MaxBytesHandler(withCall, 2*maxMessage) // as an http.Handler, gRPC buffers the whole body
}

type callKey struct{}

// callOf returns the call that a handler's context belongs to.
func callOf(ctx context.Context) intentapi.Call { return ctx.Value(callKey{}).(intentapi.Call) }

// intercept authenticates a call before its request is decompressed or decoded, and limits the number of
// concurrent calls. It converts a panic into an error and logs the stack.
func (s *Server) intercept(receiver any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) (err error) {
	ctx := stream.Context()
	defer func() {
		if p := recover(); p != nil {
			s.Logger.ErrorContext(ctx, "call panicked", "method", info.FullMethod, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			err = status.Error(codes.Internal, "internal error; see the node's log for details")
		}
	}()

	if err := callOf(ctx).Authenticate(ctx); err != nil {
		_, text, failure := s.finish(ctx, path.Base(info.FullMethod), "", "", err)
		return cmp.Or(failure, status.Error(codes.FailedPrecondition, text))
	}

	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
	default:
		return status.Errorf(codes.ResourceExhausted, "this node has reached its limit of %d concurrent calls; try again", maxCalls)
	}
	return handler(receiver, stream)
}

// UpdateAppContext adds an app context's placements to its deployment intent group. If a cluster's
// configuration then can't be generated, the group's previous placements are restored, and the orchestrator
// installs nothing.
func (s *Server) UpdateAppContext(
	ctx context.Context,
	req *contextupdatepb.ContextUpdateRequest,
) (*contextupdatepb.ContextUpdateResponse, error) {
	text, err := s.update(ctx, req)
	done, text, err := s.finish(ctx, "UpdateAppContext", req.GetAppContext(), text, err)
	return &contextupdatepb.ContextUpdateResponse{AppContextUpdated: done, AppContextUpdateMessage: text}, err
}

// TerminateAppContext records that a deployment intent group is being terminated. Its pods are still running.
func (s *Server) TerminateAppContext(
	ctx context.Context,
	req *contextupdatepb.TerminateRequest,
) (*contextupdatepb.TerminateResponse, error) {
	text, err := s.terminate(ctx, req.GetAppContext())
	done, text, err := s.finish(ctx, "TerminateAppContext", req.GetAppContext(), text, err)
	return &contextupdatepb.TerminateResponse{AppContextTerminated: done, AppContextTerminatedMessage: text}, err
}

// PostEvent adds the app context's placements, and then reports the delivery status. It must add them because
// after a rollback, the orchestrator calls no other method.
func (s *Server) PostEvent(ctx context.Context, req *contextupdatepb.PostEventRequest) (*contextupdatepb.PostEventResponse, error) {
	var text string
	var err error
	if req.GetEventType() == contextupdatepb.EventType_TERMINATE {
		text, err = s.terminate(ctx, req.GetAppContext())
	} else {
		text, err = s.confirm(ctx, req.GetAppContext())
	}
	done, text, err := s.finish(ctx, "PostEvent", req.GetAppContext(), text, err)
	return &contextupdatepb.PostEventResponse{Success: done, PostEventMessage: text}, err
}

// finish counts and logs a call, and returns the response's fields. Only authentication failures and temporary
// failures are returned as gRPC errors. A rejection is returned as a message, which EMCO's orchestrator shows
// to its user without gRPC's error prefix.
func (s *Server) finish(ctx context.Context, method, id, text string, err error) (done bool, message string, failure error) {
	if err == nil {
		s.calls.WithLabelValues(method, "done").Inc()
		s.Logger.InfoContext(ctx, "completed a call from EMCO's orchestrator", "method", method, "app_context", id, "outcome", text)
		return true, text, nil
	}
	text = err.Error()
	result := "refused"
	if p, ok := errors.AsType[*problem.Problem](err); ok {
		text = describe(p)
		failure = callerStatus(p)
		if failure != nil {
			result = "failed"
		}
	}
	s.calls.WithLabelValues(method, result).Inc()
	s.Logger.WarnContext(ctx, "refused a call from EMCO's orchestrator", "method", method, "app_context", id, "error", text)
	return false, text, failure
}

func (s *Server) update(ctx context.Context, req *contextupdatepb.ContextUpdateRequest) (string, error) {
	app, err := s.Etcd.readAppContext(ctx, req.GetAppContext())
	if err != nil {
		return "", err
	}
	earlier, err := s.readEarlier(ctx, req.GetUpdateFromAppContext())
	if err != nil {
		return "", err
	}
	groups := []intent.Path{app.group}
	if earlier != nil && earlier.group != app.group {
		groups = append(groups, earlier.group)
	}

	changes, err := editGroups(ctx, groups, func(st *state.State, group intent.Path, spec *intent.GroupSpec) error {
		if earlier != nil && group == earlier.group {
			earlier.trackIn(spec)
		}
		if group != app.group {
			return nil
		}
		if err := app.addTo(spec, false); err != nil {
			return err
		}
		return checkTrafficGroup(st, group, req.GetIntentName())
	})
	if err != nil {
		return "", err
	}
	text, err := s.describeDelivery(ctx, app, earlier != nil)
	if err == nil {
		err = app.checkReachable(s.Store.State())
	}
	if err == nil {
		return text, nil
	}
	if undoErr := undo(ctx, changes); undoErr != nil {
		err = fmt.Errorf("%w; restoring the group's placements also failed: %w", err, undoErr)
	}
	return "", err
}

// readEarlier returns the app context that an update or a migration replaces, or nil. If there is none, EMCO sends "<nil>".
func (s *Server) readEarlier(ctx context.Context, id string) (*appContext, error) {
	if !contextID.MatchString(id) {
		return nil, nil
	}
	app, err := s.Etcd.readAppContext(ctx, id)
	if errors.Is(err, errNoAppContext) {
		return nil, nil
	}
	return app, err
}

func (s *Server) confirm(ctx context.Context, id string) (string, error) {
	app, err := s.Etcd.readAppContext(ctx, id)
	if err != nil {
		return "", err
	}
	activate := func(_ *state.State, _ intent.Path, spec *intent.GroupSpec) error { return app.addTo(spec, true) }
	if _, err := editGroups(ctx, []intent.Path{app.group}, activate); err != nil {
		return "", err
	}
	return s.describeDelivery(ctx, app, true)
}

func (s *Server) terminate(ctx context.Context, id string) (string, error) {
	app, err := s.Etcd.readAppContext(ctx, id)
	if err != nil {
		return "", err
	}
	deactivate := func(_ *state.State, _ intent.Path, spec *intent.GroupSpec) error {
		if spec == nil {
			return nil
		}
		app.trackIn(spec)
		spec.AppContexts = slices.Clone(spec.AppContexts)
		for i := range spec.AppContexts {
			spec.AppContexts[i].Active = false
		}
		return nil
	}
	if _, err := editGroups(ctx, []intent.Path{app.group}, deactivate); err != nil {
		return "", err
	}
	return document.Name(app.group) + " keeps its placements until its apps are uninstalled", nil
}
