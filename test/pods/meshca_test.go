package pods

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

// readCA returns one file of the cluster's mesh CA.
func (s *cluster) readCA(t *testing.T, file string) string {
	t.Helper()
	return s.await(t, `kubectl -n istio-system get secret cacerts -o go-template='{{index .data "`+file+`" | base64decode}}'`, "BEGIN")
}

// renewCA replaces one cluster's CA and then the issuing CA. Restarted pods have certificates from the new CA,
// and call pods that still have certificates from the old CA.
func (f *fleet) renewCA(t *testing.T) {
	f.forbidAlarms(t)
	key := f.shop1.readCA(t, "ca-key.pem")
	f.shop1.follow(t, "meshwright.io/renew-at-")
	f.shop1.await(t, "kubectl -n istio-system get secret cacerts -o jsonpath='{.metadata.annotations}'", "renew-at")
	if f.shop1.readCA(t, "ca-key.pem") == key {
		t.Error("the renewed CA has the old key")
	}

	f.hub.follow(t, "ca rotate --root root.pem")
	f.awaitRecovery(t)
	f.shop2.restartPods(t)
}

// rotateRoot rotates the root CA by following the documentation.
func (f *fleet) rotateRoot(t *testing.T) {
	f.forbidAlarms(t)
	oldRoot := f.shop1.readCA(t, "root-cert.pem")
	f.hub.follow(t, "ca rotate --root new-root.pem")
	f.hub.shell.Retry(t, f.hub.block(t, "$ meshwright admin ca activate").Commands...)
	f.awaitRecovery(t)
	f.hub.await(t, "! meshwright admin ca finish", `shop-1, shop-2 \(pods may still have certificates from the old root`)

	for _, s := range f.clusters() {
		s.restartPods(t)
	}
	f.hub.follow(t, "ca finish --pods-restarted")
	want, err := f.meshwright("admin", "ca", "roots")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range f.clusters() {
		f.awaitHealth(t, s, response.StateHealthy, "")
		if got := s.readCA(t, "root-cert.pem"); got == oldRoot || strings.TrimSpace(got) != strings.TrimSpace(want) {
			t.Errorf("%s trusts these roots:\n%s\nwant only the new root:\n%s", s.Name, got, want)
		}
		f.awaitFindings(t, s)
	}
}

func (s *cluster) restartPods(t *testing.T) {
	t.Helper()
	s.Run(t, "kubectl -n shop rollout restart deployment")
	s.awaitRollouts(t, "shop")
}
