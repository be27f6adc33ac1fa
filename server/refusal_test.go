package server

import (
	"crypto/tls"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// refusals returns the refusals of all clusters, without times and addresses.
func (h *testServer) refusals() map[string][]response.Refusal {
	out := map[string][]response.Refusal{}
	for cluster, s := range h.tracker.Report(nil) {
		for _, r := range s.Refusals {
			out[cluster.Name()] = append(out[cluster.Name()], response.Refusal{Reason: r.Reason, Verified: r.Verified})
		}
	}
	return out
}

// TestRefusalsAreRecorded checks that each kind of refusal is recorded once, for the right cluster.
func TestRefusalsAreRecorded(t *testing.T) {
	const invalid = "the certificate or token is expired or invalid: renew it, or start the agent with a new join token"
	type attempt struct {
		authority    string
		certificates []tls.Certificate
		headers      []string
	}
	withCertificate := func(g secureServer, headers ...string) attempt {
		return attempt{"b.example", []tls.Certificate{g.authority.ClusterCertificate("edge/a")}, headers}
	}
	for name, test := range map[string]struct {
		prepare  func(*testing.T, secureServer) attempt
		reason   string
		verified bool
	}{
		"no credential": {func(*testing.T, secureServer) attempt { return attempt{authority: "a.example"} }, status.Convert(errNotAllowed).Message(), false},
		"beside an agent": {func(t *testing.T, g secureServer) attempt {
			g.putToken(t, "a", "key")
			return attempt{authority: "a.example"}
		}, status.Convert(errBesideAgent).Message(), false},
		"an invalid token": {func(*testing.T, secureServer) attempt {
			return attempt{"a.example", nil, []string{"authorization", "Bearer injected"}}
		}, invalid, false},
		"an untrusted certificate": {func(t *testing.T, _ secureServer) attempt {
			return attempt{"b.example", []tls.Certificate{accesstest.NewCA(t).ClusterCertificate("edge/a")}, nil}
		}, invalid, false},
		"no role": {func(_ *testing.T, g secureServer) attempt {
			return attempt{"a.example", nil, []string{"authorization", "Bearer " + g.issuer.Token("mallory")}}
		}, "the credential does not have the cluster role for this cluster: add a role binding", false},
		"a revoked certificate": {func(t *testing.T, g secureServer) attempt {
			g.store.apply(t, intent.PutOp(intent.AgentPath(clusterPath("a")), &intent.AgentSpec{CertificatesValidFrom: time.Now().Add(time.Hour)}))
			return withCertificate(g)
		}, status.Convert(errRevoked).Message(), true},
		"another protocol version": {func(_ *testing.T, g secureServer) attempt {
			return withCertificate(g, checkpoint.VersionKey, "injected")
		}, "the agent and the hub have no protocol version in common: upgrade the older one", true},
		"a full node": {func(t *testing.T, g secureServer) attempt {
			g.served(t, "b.example", g.authority.ClusterCertificate("edge/b"))
			return withCertificate(g)
		}, "the node had reached its stream limit: raise --max-streams, or add nodes", true},
	} {
		t.Run(name, func(t *testing.T) {
			g := startSecureServer(t, func(c *Config) { c.MaxStreams = 1 })
			refused := test.prepare(t, g)
			unregistered := attempt{"b.example", []tls.Certificate{accesstest.NewCA(t).ClusterCertificate("edge/none")}, nil}
			for _, a := range []attempt{refused, refused, unregistered} {
				stream, err := g.over(a.authority, a.certificates...)(t).DeltaAggregatedResources(metadata.AppendToOutgoingContext(t.Context(), a.headers...))
				if err == nil {
					_, err = stream.Recv()
				}
				if err == nil {
					t.Fatal("the stream was served")
				}
			}
			diff(t, "the refusals", map[string][]response.Refusal{"a": {{Reason: test.reason, Verified: test.verified}}}, g.refusals())
		})
	}
}

// TestWaitingStreamIsRecorded checks that the reason is visible while a stream waits, until it is admitted.
func TestWaitingStreamIsRecorded(t *testing.T) {
	g := startSecureServer(t, func(c *Config) { c.AdmissionTimeout = time.Hour })
	g.connect(t, "a.example")
	wait.True(t, "the refusal is recorded", func() bool { return len(g.refusals()["a"]) == 1 })
	g.store.apply(t, openCluster(t, "a"))
	wait.True(t, "the refusal is gone", func() bool { return len(g.refusals()) == 0 })
}

func TestUnknownHostIsRecorded(t *testing.T) {
	g := startSecureServer(t, func(c *Config) { c.AdmissionTimeout = time.Hour })
	g.connect(t, "Typo.example:15010")
	wait.True(t, "the refusal is recorded", func() bool { return len(g.tracker.UnknownIstiods(nil)) > 0 })
	got := g.tracker.UnknownIstiods(nil)[0]
	diff(t, "the refusal", []string{"typo.example", unknownHostReason}, []string{got.Host, got.Reason})
}
