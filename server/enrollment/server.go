package enrollment

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// Store is the replicated store.
type Store interface {
	State() *state.State
	state.Updater
	// Barrier waits until State has everything that was committed before the call.
	Barrier(context.Context) error
}

// Config holds the dependencies of a Server.
type Config struct {
	Store       Store
	Authorities *access.CACache
	Logger      *slog.Logger
	Registerer  prometheus.Registerer
	Now         func() time.Time

	// Authenticate returns the cluster whose own agent makes a call, or a gRPC error.
	Authenticate func(context.Context) (intent.Path, error)
}

// Server handles agents' certificate requests.
type Server struct {
	agentpb.UnimplementedEnrollmentServer
	agentpb.UnimplementedMeshCAServer

	config      Config
	enrollments *prometheus.CounterVec
	meshCAs     prometheus.Counter
	rejections  *lru.Cache[string, *rate.Limiter] // by the address of the peer
}

// These constants rate-limit rejections per peer: a burst of maxRejections, and then one per rejectionInterval.
// A rejected agent stops retrying, so only misconfigurations and attacks reach the limit. The limit protects
// the log. It never blocks a valid credential, because behind a load balancer or a proxy all agents share the
// attacker's address.
const (
	maxRejections     = 10
	rejectionInterval = 10 * time.Second
	maxPeers          = 10_000 // the number of peers whose rejections are tracked
)

var (
	errTooManyRejections = status.Error(codes.ResourceExhausted, "too many requests from this address were refused: try again in a minute")
	errUnavailable       = status.Error(codes.Unavailable, "the hub can't issue certificates now: try again")
)

// New returns a Server.
func New(config Config) *Server {
	rejections, err := lru.New[string, *rate.Limiter](maxPeers)
	if err != nil {
		panic(err) // the size is positive
	}
	s := &Server{
		config: config, rejections: rejections,
		enrollments: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "meshwright_agent_enrollments_total",
			Help: "Certificate requests from agents, by request (join, renew) and result: issued, waiting (for approval), refused, limited (the peer was refused too often), failed (the agent may retry).",
		}, []string{"request", "result"}),
		meshCAs: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "meshwright_mesh_cas_issued_total",
			Help: "Mesh CAs that this node has issued to agents. The node's log names the cluster and the address of each agent.",
		}),
	}
	for _, request := range []string{"join", "renew"} {
		for _, result := range []string{"issued", "waiting", "refused", "limited", "failed"} {
			s.enrollments.WithLabelValues(request, result)
		}
	}
	config.Registerer.MustRegister(s.enrollments, s.meshCAs)
	return s
}

// admitFunc finds the cluster of an agent, and decides on its request. An error refuses the agent, and stores nothing.
type admitFunc func(*state.State, *applicant) (admission, error)

// An admission is the decision on an agent's request.
type admission struct {
	ops     []intent.Op             // must be stored before the agent receives the response
	request *intent.JoinRequestSpec // if set, no certificate is issued until an admin approves
}

// answer handles one request, and counts and logs the result.
func (s *Server) answer(ctx context.Context, request string, certificateRequest []byte, admit admitFunc) (*agentpb.Credentials, error) {
	address := peerAddress(ctx)
	credentials, err := s.admitAndIssue(ctx, address, certificateRequest, admit)
	log := s.config.Logger.With("request", request, "peer", address)
	var rejection rejectionError
	switch {
	case err == nil:
		s.enrollments.WithLabelValues(request, "issued").Inc()
		log.InfoContext(ctx, "certificate issued to an agent", "cluster", credentials.Cluster)
		return credentials, nil
	case errors.As(err, &rejection) && rejection.code == codes.FailedPrecondition: // the agent has to ask again
		s.enrollments.WithLabelValues(request, "waiting").Inc()
		return nil, status.Error(rejection.code, rejection.reason)
	case errors.As(err, &rejection) && !s.rejectionsOf(address).AllowN(s.config.Now(), 1):
		s.enrollments.WithLabelValues(request, "limited").Inc()
		return nil, errTooManyRejections
	case errors.As(err, &rejection):
		s.enrollments.WithLabelValues(request, "refused").Inc()
		log.WarnContext(ctx, "agent refused", "reason", rejection.reason)
		return nil, status.Error(rejection.code, rejection.reason)
	}
	s.enrollments.WithLabelValues(request, "failed").Inc()
	log.ErrorContext(ctx, "failed to issue a certificate to an agent", "error", err)
	return nil, errUnavailable
}

// peerAddress returns the address of the agent that makes a call.
func peerAddress(ctx context.Context) string {
	if p, ok := peer.FromContext(ctx); ok {
		return p.Addr.String()
	}
	return "unknown"
}

// admitAndIssue admits the agent, and issues the certificate based on the State in which the agent was
// admitted, so that any later revocation applies to the certificate.
func (s *Server) admitAndIssue(
	ctx context.Context,
	address string,
	certificateRequest []byte,
	admit admitFunc,
) (*agentpb.Credentials, error) {
	a, err := parseRequest(certificateRequest)
	if err != nil {
		return nil, err
	}
	// A node that is behind could accept a credential that is revoked already.
	if err := s.config.Store.Barrier(ctx); err != nil {
		return nil, err
	}
	var checked *state.State
	var decided admission
	_, err = s.config.Store.Update(ctx, state.TenantPriority, func(st *state.State) (_ *state.Outcome, err error) {
		checked = st
		a.address = address
		a.now = s.config.Now().UTC().Truncate(time.Millisecond)
		if decided, err = admit(st, a); err != nil || len(decided.ops) == 0 {
			return nil, err
		}
		d, err := rules.Decide(st, rules.Command{Kind: rules.Transact, At: a.now, By: access.AgentName(a.cluster), Ops: decided.ops})
		if err != nil {
			return nil, err
		}
		checked = d.Next // the certificate must be newer than the revocation of its predecessor
		return d.Outcome, nil
	})
	if err != nil {
		return nil, err
	}

	if request := decided.request; request != nil {
		if len(decided.ops) > 0 {
			s.config.Logger.WarnContext(ctx, "an agent is waiting for approval", "cluster", a.cluster.ClusterName(),
				"key", a.fingerprint, "peer", a.address, "reason", request.Reason)
		}
		return nil, refusef(codes.FailedPrecondition, "%s: the agent is waiting for `meshwright cluster approve %s %s`",
			request.Reason, a.cluster.ShortClusterName(), a.fingerprint)
	}
	return s.issue(checked, a)
}

// rejectionsOf returns the rejection rate limiter for the host in address.
func (s *Server) rejectionsOf(address string) *rate.Limiter {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	limiter, known := s.rejections.Get(address)
	if !known {
		limiter = rate.NewLimiter(rate.Every(rejectionInterval), maxRejections)
		if first, found, _ := s.rejections.PeekOrAdd(address, limiter); found { // a concurrent request added a limiter first
			limiter = first
		}
	}
	return limiter
}

// rejectionError explains why an agent is not issued a certificate. Every node would give the same answer.
type rejectionError struct {
	code   codes.Code
	reason string // one sentence for the operator of the agent
}

func (e rejectionError) Error() string { return e.reason }

func refusef(code codes.Code, format string, args ...any) error {
	return rejectionError{code, fmt.Sprintf(format, args...)}
}
