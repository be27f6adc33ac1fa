package traffic

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestRolloutsWithBackgroundErrors rolls out commits to calls that always have some errors, with the default timeout. It takes
// half an hour, of which the agent needs half to learn what is usual.
func TestRolloutsWithBackgroundErrors(t *testing.T) {
	t.Parallel()
	spec := func(r *release, timeout, path string) string {
		text := fmt.Sprintf("clients: [{name: web, allow: [GET /prices/*, GET %s]}], routes: [{name: all, timeout: %s}]", path, timeout)
		switch r.name {
		case "tokens":
			text += fmt.Sprintf(", jwt: [{issuer: login, jwks: '%s'}]", hostileValues["$JWKS"][0])
		case "ingress":
			text = "expose: {hosts: [shop.example.com]}, routes: [{name: all, timeout: " + timeout + "}]"
		}
		return text
	}
	half := &release{name: "half"}
	right := &release{name: "right"}
	ingress := &release{name: "ingress"}
	stray := &release{name: "stray"}
	tokens := &release{name: "tokens"}
	restart := &release{name: "restart"}
	releases := []*release{half, right, ingress, stray, tokens, restart}

	m := mesh.NewWithFacts(t)
	c := m.AddCluster(t, mesh.ClusterConfig{Name: "a", ReportsFailedCalls: true})
	m.Apply(t, "{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: later}}")
	c.Gateway(t, "ingress")
	servers := map[*release]*mesh.Pod{}
	for i, r := range releases {
		c.Service(t, r.name)
		addServiceOf(t, c, r.name+"-admin", r.name, servicePort("http", 7000, 7000))
		r.cluster = c.Name
		r.caller = c.Pod(t, mesh.PodConfig{App: "web-" + r.name})
		servers[r] = c.Pod(t, mesh.PodConfig{App: r.name})
		r.commit(t, m, spec(r, "3s", "/"))

		from := r.caller.Host
		base := mesh.Expand(t, "http://"+r.name+".${NS}.mesh.internal:8080")
		if r == ingress {
			m.AddName(t, "shop.example.com", c.IngressIP)
			from, base = m.Outside(t, "").Host, "http://shop.example.com"
		}
		from.Expect(t, http.StatusOK, "GET", base+"/prices/a")
		keepCallingWithErrors(t, from, base, r == tokens, uint64(i))
	}

	// A rollout shows the usual rate as soon as the agent knows it.
	strategy := testfile.Write(t, t.TempDir()+"/waves.yaml", "{waves: [{clusters: [a]}], soak: 7m}")
	stray.start(t, m, spec(stray, "3s", "/first"), strategy)
	m.Hub.Run(t, "", "rollout", "pause", stray.rollout)
	wait.Every(t, 5*time.Second, 2*detectionLimit, "the agent to have a history", func() error {
		if status := m.Hub.Run(t, "", "rollout", "status", stray.rollout); !regexp.MustCompile(`usual +\d+/h`).MatchString(status) {
			return errors.New(status)
		}
		return nil
	})
	m.Hub.Run(t, "", "rollout", "promote", "--full", stray.rollout)

	expect := func(r *release, phase waves.Phase, reason string) {
		t.Helper()
		got := r.await(t, m)
		hasLeftFirstWave := len(got.Steps) > 1 && got.Steps[1].StartRevision > 0
		if got.Phase != phase || !strings.Contains(got.Reason, reason) || hasLeftFirstWave && phase != waves.Succeeded {
			t.Fatalf("%s: want %s (%s), got:\n%s", r.name, phase, reason, m.Hub.Run(t, "", "rollout", "status", r.rollout))
		}
	}
	for _, r := range []*release{half, right, ingress} {
		r.start(t, m, spec(r, "100ms", "/"), strategy)
	}
	for _, r := range []*release{stray, tokens, restart} {
		r.start(t, m, spec(r, "3s", "/levels"), strategy)
	}
	servers[restart].SetReady(t, false)
	<-time.After(2 * time.Minute) // the length of the fault
	servers[restart].SetReady(t, true)

	expect(ingress, waves.Paused, mesh.Expand(t, "Calls from the ingress gateway to ${NS}/ingress:8080 time out"))
	t.Log(m.Hub.Run(t, "", "rollout", "status", ingress.rollout), m.Hub.Run(t, "", "rollout", "status", tokens.rollout))
	m.Hub.Run(t, "", "rollout", "resume", ingress.rollout)
	expect(half, waves.RolledBack, "has had an outage")
	half.start(t, m, spec(half, "600ms", "/"), strategy)
	expect(right, waves.RolledBack, "has had an outage")
	right.start(t, m, spec(right, "2s", "/"), strategy)

	expect(half, waves.Paused, "time out")
	for _, r := range []*release{right, ingress, stray, tokens, restart} {
		expect(r, waves.Succeeded, "")
	}
}

// keepCallingWithErrors starts a call every second, which takes 300 or 900 ms. One call in 40 hangs, or has a bad token.
func keepCallingWithErrors(t *testing.T, from *mesh.Host, base string, hasBadTokens bool, seed uint64) {
	random := rand.New(rand.NewPCG(seed, seed))
	var calls sync.WaitGroup
	t.Cleanup(calls.Wait)
	calls.Go(func() {
		for ticks := time.Tick(time.Second); t.Context().Err() == nil; <-ticks {
			path := []string{"/prices/fast?sleep=300ms", "/prices/slow?sleep=900ms"}[random.IntN(2)]
			var headers []string
			switch {
			case random.IntN(40) > 0:
			case hasBadTokens:
				headers = append(headers, "Authorization: Bearer "+expiredToken)
			default:
				path = "/prices/slow?sleep=5s"
			}
			calls.Go(func() { from.Call("GET", base+path, headers...) })
		}
	})
}

// expiredToken has the claims {"iss":"login","exp":1}. A proxy checks the time before the signature.
const expiredToken = "eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJsb2dpbiIsImV4cCI6MX0.c2ln"
