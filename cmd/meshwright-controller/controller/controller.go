package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/network"
)

const (
	name          = "meshwright-controller" // of the Lease, and of the events' source
	workers       = 8
	tokenLifetime = 10 * time.Minute // the shortest that Kubernetes grants
)

var unauthenticatedHTTP = access.Risk{Name: "unauthenticated-http", Effect: "anyone who can reach --http-addr from another machine can read the names and states of the IntentSets"}

// Risks are the values of [Config.Insecure].
var Risks = access.Risks{unauthenticatedHTTP}

// Config is the configuration of a controller.
type Config struct {
	Server   string        // the URL of the hub's REST API; no token is sent anywhere else
	CAFile   string        // the PEM file that verifies the hub; "" uses the system's CAs
	Audience string        // the audience of the tokens, which is the hub's --oidc-audience
	Interval time.Duration // between two checks of an IntentSet that is not being delivered
	HTTPAddr string        // the host:port for /healthz and /metrics
	Insecure []string      // the names of the [Risks] that the operator accepts

	Kubernetes *rest.Config
	Namespace  string // for the Lease that elects the leader
	Logger     *slog.Logger
}

// DefaultConfig returns the defaults of a controller. It has no hub and no API server.
func DefaultConfig() Config {
	return Config{Audience: "meshwright", Interval: 30 * time.Second, HTTPAddr: "127.0.0.1:15021"}
}

// Validate returns an error that names the first flag with an unusable value.
func (c *Config) Validate() error {
	host, _, err := net.SplitHostPort(c.HTTPAddr)
	switch {
	case err != nil:
		return fmt.Errorf("--http-addr: %w", err)
	case !network.IsLocalHost(host) && !slices.Contains(c.Insecure, unauthenticatedHTTP.Name):
		return fmt.Errorf("--http-addr %s can be reached from other machines: use a loopback address, or %s",
			c.HTTPAddr, unauthenticatedHTTP.Acceptance())
	case c.Server == "":
		return errors.New("--server is required: set it to the URL of the hub's REST API")
	case c.Audience == "":
		return errors.New("--audience must not be empty, because the API server would accept the tokens that the hub receives")
	case c.Interval < time.Second:
		return fmt.Errorf("--interval must be at least 1s, but is %s", c.Interval)
	}
	if err := Risks.Check(c.Insecure); err != nil {
		return fmt.Errorf("--insecure: %w", err)
	}
	_, err = c.newHubClient()
	return err
}

func (c *Config) newHubClient() (*client.Client, error) {
	return client.New(client.Config{
		Server: c.Server, CAFile: c.CAFile, TokenSource: tokenOf,
		Timeout: time.Minute, LongTimeout: client.DefaultLongTimeout,
	})
}

// Run runs a controller until ctx is done, or until it loses the leadership. A process can call it only once, because
// the Kubernetes libraries keep their loggers and metrics in global variables.
func Run(ctx context.Context, c Config) error {
	logger := logr.FromSlogHandler(c.Logger.Handler())
	log.SetLogger(logger)
	klog.SetLogger(logger)
	Risks.LogAccepted(c.Logger, c.Insecure)

	hub, err := c.newHubClient()
	if err != nil {
		return err
	}
	defer hub.Close()
	api := rest.CopyConfig(c.Kubernetes)
	api.QPS = -1 // the API server limits its clients itself
	core, err := corev1client.NewForConfig(api)
	if err != nil {
		return fmt.Errorf("connect to the API server: %w", err)
	}
	m, err := manager.New(api, manager.Options{
		Scheme: newScheme(),
		Cache:  cache.Options{DefaultTransform: cache.TransformStripManagedFields()},
		Metrics: metricsserver.Options{
			BindAddress:   c.HTTPAddr,
			ExtraHandlers: map[string]http.Handler{"/healthz": healthz.CheckHandler{Checker: healthz.Ping}},
		},

		LeaderElection: true, LeaderElectionID: name, LeaderElectionNamespace: c.Namespace, LeaderElectionReleaseOnCancel: true,
	})
	if err != nil {
		return fmt.Errorf("connect to the API server: %w", err)
	}

	r := &reconciler{
		api: m.GetClient(), uncached: m.GetAPIReader(), hub: hub, requestToken: tokenRequester(core, c.Audience), interval: c.Interval,
		events: m.GetEventRecorder(name), states: newStateGauge(),
	}
	metrics.Registry.MustRegister(r.states)
	err = builder.ControllerManagedBy(m).
		For(&IntentSet{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("watch IntentSets: %w", err)
	}
	return m.Start(ctx)
}

// tokenRequester returns a function that requests a short-lived token, which only the given audience accepts.
// See https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-request-v1/.
func tokenRequester(
	api corev1client.ServiceAccountsGetter,
	audience string,
) func(ctx context.Context, namespace, account string) (string, error) {
	return func(ctx context.Context, namespace, account string) (string, error) {
		request := &authenticationv1.TokenRequest{
			Spec: authenticationv1.TokenRequestSpec{Audiences: []string{audience}, ExpirationSeconds: new(int64(tokenLifetime.Seconds()))},
		}
		granted, err := api.ServiceAccounts(namespace).CreateToken(ctx, account, request, metav1.CreateOptions{})
		if err != nil {
			return "", err
		}
		return granted.Status.Token, nil
	}
}

func newStateGauge() *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "meshwright_controller_intentset_state",
		Help: "1 for the current state of each IntentSet. Only the leader reports it.",
	}, []string{"namespace", "name", "state"})
}
