package traffic

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/admit/admittest"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestAdmitAgreesWithEnvoy gives random policies and calls to package admit and to a sidecar, and compares their verdicts. For each
// random edit of the policies, it also sends the calls that Gain finds in both directions.
func TestAdmitAgreesWithEnvoy(t *testing.T) {
	t.Parallel()
	const edits, callsPerEdit = 60, 20
	type edit struct {
		seed      uint64
		old, next []admit.Object
		calls     []*admit.Call
	}
	cluster := &v1.ClusterSpec{TrustDomain: admittest.TrustDomain}
	issuers := sets.New[string]()
	var all []edit
	gains := 0
	for _, seed := range seeds.New(edits) {
		g := admittest.NewGenerator(seed, mesh.Namespace(t))
		e := edit{seed: seed, old: g.Policies()}
		e.next = g.Edit(e.old)
		for _, sides := range [][2][]admit.Object{{e.old, e.next}, {e.next, e.old}} {
			call, isCertain := admit.Gain(sides[0], sides[1], cluster, new(admit.Budget)) // if it is certain, the two verdicts differ
			if !isCertain {
				t.Fatalf("RAPID_SEED=%d: the gain %v is not certain", seed, call)
			}
			if call != nil {
				e.calls = append(e.calls, call)
				gains++
			}
		}
		for range callsPerEdit {
			e.calls = append(e.calls, g.Call())
		}
		for _, call := range e.calls {
			if issuer, _, hasToken := userOf(call); hasToken {
				issuers.Insert(issuer)
			}
		}
		all = append(all, e)
	}

	p := newJudgedPod(t, sets.List(issuers))
	counts := map[response.Verdict]int{}
	for _, e := range all {
		for _, policies := range [][]admit.Object{e.old, e.next} {
			documents := p.enforce(t, policies)
			for _, call := range e.calls {
				want := call.Verdict(policies, cluster)
				counts[want]++
				if got, answer := p.send(t, call); got != want {
					t.Errorf("RAPID_SEED=%d: %v is %s (%s), but admit says %s, with\n%s", e.seed, call, got, answer, want, documents)
				}
			}
		}
	}
	t.Logf("compared the verdicts %v, with %d gained calls", counts, gains)
	if min(counts[response.VerdictAllowed], counts[response.VerdictRefused]) < edits*callsPerEdit/5 || gains < edits/5 {
		t.Error("too few calls were allowed, refused or gained to prove anything")
	}
}

// userOf returns the issuer and the subject of a call's token. A token with claims may lack a subject.
func userOf(call *admit.Call) (issuer, subject string, hasToken bool) {
	if len(call.Attributes["request.auth.principal"]) == 0 && len(call.Attributes["request.auth.claims[groups]"]) > 0 {
		return "https://anonymous.example", "", true
	}
	return strings.CutLast(strings.Join(call.Attributes["request.auth.principal"], ""), "/")
}

// A judgedPod is a pod with a sidecar, and a caller that can have any identity, address and token. No Service selects the pod, so
// the sidecar detects whether a connection is HTTP.
type judgedPod struct {
	mesh           *mesh.Mesh
	server, caller *mesh.Pod
	key            *ecdsa.PrivateKey // signs the tokens of all issuers
	versions       int
}

func newJudgedPod(t *testing.T, issuers []string) *judgedPod {
	p := &judgedPod{mesh: mesh.New(t), key: accesstest.NewKey(t)}
	c := p.mesh.AddCluster(t, mesh.ClusterConfig{Name: "c", TrustDomain: admittest.TrustDomain})
	keys, err := json.Marshal(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: p.key.Public()}}})
	if err != nil {
		t.Fatal(err)
	}
	tokens := &security.RequestAuthentication{}
	for _, issuer := range issuers {
		tokens.JwtRules = append(tokens.JwtRules, &security.JWTRule{Issuer: issuer, Jwks: string(keys)})
	}
	c.Apply(t, securityDocument("RequestAuthentication", "issuers", nil, tokens))

	p.server = c.Pod(t, mesh.PodConfig{App: admittest.App, Ports: []int{8080, 8081, 9090, 9091}})
	p.caller = c.Pod(t, mesh.PodConfig{App: "caller", NoSidecar: true})
	for _, addresses := range []string{"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24"} {
		p.caller.Run(t, "ip route add local "+addresses+" dev lo")
		p.server.Run(t, "ip route add "+addresses+" via "+p.caller.IP)
	}
	return p
}

func securityDocument(kind, name string, annotations map[string]string, spec proto.Message) string {
	metadata, _ := json.Marshal(map[string]any{"name": name, "namespace": "${NS}", "annotations": annotations})
	return fmt.Sprintf("{apiVersion: security.istio.io/v1, kind: %s, metadata: %s, spec: %s}\n---\n",
		kind, metadata, protojson.MarshalOptions{}.Format(spec))
}

// enforce replaces the pod's policies, and returns them as YAML once the sidecar uses them. It adds a rule and a TLS mode for
// two new ports, which show in the sidecar's listener.
func (p *judgedPod) enforce(t *testing.T, policies []admit.Object) (documents string) {
	p.versions++
	rulePort, modePort := 20000+p.versions, 30000+p.versions
	for _, o := range policies {
		spec := proto.Clone(o.Spec)
		if modes, ok := spec.(*security.PeerAuthentication); ok {
			modes.PortLevelMtls[uint32(modePort)] = &security.PeerAuthentication_MutualTLS{Mode: security.PeerAuthentication_MutualTLS_STRICT}
		}
		documents += securityDocument(o.Type.Kind, o.Name, o.Annotations, spec)
	}
	c := p.server.Cluster
	c.DeleteAll(t, "security.istio.io/v1", "AuthorizationPolicy")
	c.DeleteAll(t, "security.istio.io/v1", "PeerAuthentication")
	c.Apply(t, documents+securityDocument("AuthorizationPolicy", "version", nil, &security.AuthorizationPolicy{
		Action: security.AuthorizationPolicy_DENY,
		Rules:  []*security.Rule{{To: []*security.Rule_To{{Operation: &security.Operation{Ports: []string{strconv.Itoa(rulePort)}}}}}},
	}))

	wait.Until(t, "the sidecar to use the policies", func() error {
		listener := p.server.Admin(t, "config_dump?resource=dynamic_listeners&name_regex=virtualInbound")
		hasPort := func(port int) bool { return strings.Contains(listener, fmt.Sprint(`"destination_port": `, port)) }
		if !hasPort(rulePort) || !hasPort(modePort) || strings.Contains(listener, "warming_state") {
			return fmt.Errorf("its listener lacks version %d:\n%s", p.versions, documents)
		}
		return nil
	})
	return documents
}

// send makes a call, and returns whether it has reached the app, and the answer.
func (p *judgedPod) send(t *testing.T, call *admit.Call) (verdict response.Verdict, answer string) {
	first := func(attribute string) string { return strings.Join(call.Attributes[attribute], "") }
	conn, err := p.caller.DialFrom(t.Context(), first("source.ip"), net.JoinHostPort(p.server.IP, strconv.Itoa(call.Port)))
	if err != nil {
		t.Fatal(err) // the sidecar accepts each TCP connection before it judges the call
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}

	// The app answers with 400 if the text is not HTTP.
	text, protocols, wantStatus := "\x00 not HTTP\r\n\r\n", []string{"istio"}, http.StatusBadRequest
	if call.IsHTTP {
		text, protocols, wantStatus = p.requestText(t, call), []string{"istio-http/1.1", "istio", "http/1.1"}, http.StatusOK
	}
	if call.Caller != (admit.Identity{}) {
		conn = tls.Client(conn, &tls.Config{
			Certificates:       []tls.Certificate{p.mesh.Certificate(t, call.Caller.Describe())},
			ServerName:         first("connection.sni"),
			NextProtos:         protocols,
			InsecureSkipVerify: true, // The server's verdict is under test, not its certificate.
		})
	}
	if _, err := io.WriteString(conn, text); err != nil {
		return response.VerdictRefused, err.Error()
	}
	r, err := http.ReadResponse(bufio.NewReader(conn), nil)
	switch {
	case err != nil:
		return response.VerdictRefused, err.Error()
	case r.StatusCode == wantStatus:
		return response.VerdictAllowed, r.Status
	case r.StatusCode == http.StatusForbidden:
		return response.VerdictRefused, r.Status
	}
	return response.VerdictUnknown, r.Status
}

func (p *judgedPod) requestText(t *testing.T, call *admit.Call) string {
	lines := []string{call.Method + " " + call.Path + " HTTP/1.1", "Host: " + call.Attributes["request.host"][0]}
	for _, tier := range call.Attributes["request.headers[x-tier]"] {
		lines = append(lines, "X-Tier: "+tier)
	}
	if issuer, subject, hasToken := userOf(call); hasToken {
		claims := map[string]any{"iss": issuer, "groups": call.Attributes["request.auth.claims[groups]"]}
		if subject != "" {
			claims["sub"] = subject
		}
		lines = append(lines, "Authorization: Bearer "+accesstest.Sign(t, jose.ES256, p.key, claims))
	}
	return strings.Join(lines, "\r\n") + "\r\n\r\n"
}
