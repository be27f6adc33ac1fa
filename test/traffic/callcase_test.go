package traffic

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// callCase is a call and its expected status. On a TCP or TLS port, the proxies treat the echo server's HTTP as
// an opaque payload, so a refused call returns [mesh.NoAnswer].
type callCase struct {
	from *mesh.Pod
	call string // as for [makeCall]
	want int
}

// anyRejection matches any status except 200. Use it for calls for which no proxy has a route.
const anyRejection = -1

// makeCall makes a call that is written as "METHOD URL", followed by one line per header. The URL may contain
// ${NS}, and may use the scheme http, https, h2c or grpc.
func makeCall(t testing.TB, from *mesh.Pod, call string) mesh.Response {
	lines := strings.Split(mesh.Expand(t, call), "\n")
	method, target, _ := strings.Cut(lines[0], " ")
	u, err := url.Parse(target)
	if err != nil {
		return mesh.Response{Err: err}
	}
	client := from.Client()
	switch transport := client.Transport.(*http.Transport); u.Scheme {
	case "grpc":
		return from.CallGRPC(u.Host, u.Path)
	case "https":
		transport.TLSClientConfig = &tls.Config{InsecureSkipVerify: true} // The proxies are under test, not the app's certificate.
	case "h2c":
		u.Scheme, transport.Protocols = "http", new(http.Protocols)
		transport.Protocols.SetUnencryptedHTTP2(true)
	}
	return mesh.Call(client, method, u.String(), lines[1:]...)
}

// expectCases waits until all calls return their expected status in the same round. The calls that must succeed
// are checked first, because a refused call proves nothing before the proxies are configured.
func expectCases(t *testing.T, cases []callCase) {
	t.Helper()
	check := func(onlySuccesses bool) (err error) {
		for _, c := range cases {
			if onlySuccesses && c.want != http.StatusOK {
				continue
			}
			if got := makeCall(t, c.from, c.call); got.Status != c.want && (c.want != anyRejection || got.Status == http.StatusOK) {
				err = errors.Join(err, fmt.Errorf("%s: %.150q got %v, want %d", c.from.Name, c.call, got, c.want))
			}
		}
		return err
	}
	awaitRarely(t, "the calls that must succeed", func() error { return check(true) })
	awaitRarely(t, "all calls to get their status", func() error { return check(false) })
}

// awaitRarely waits until check passes, polling only once per second because check makes many calls.
func awaitRarely(t *testing.T, subject string, check func() error) {
	t.Helper()
	wait.Every(t, time.Second, 2*time.Minute, subject, check)
}

// bothNames are the suffixes of a service's global name and Kubernetes name.
var bothNames = []string{".${NS}.mesh.internal", ".${NS}.svc.cluster.local"}

// byBothNames returns each case twice, with one of bothNames in place of ${DOMAIN}.
func byBothNames(cases []callCase) (out []callCase) {
	for _, domain := range bothNames {
		for _, c := range cases {
			out = append(out, callCase{c.from, strings.ReplaceAll(c.call, "${DOMAIN}", domain), c.want})
		}
	}
	return out
}

// addServiceOf creates a Service in the test's namespace that selects the pods of app, whose name may differ
// from the Service's name.
func addServiceOf(t *testing.T, c *mesh.Cluster, service, app string, ports ...mesh.Port) {
	t.Helper()
	list, err := json.Marshal(ports)
	if err != nil {
		t.Fatal(err)
	}
	c.Apply(t, fmt.Sprintf(`{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: "${NS}"}, spec: {selector: {app: %s}, ports: %s}}`, service, app, list))
}

func servicePort(name string, port, targetPort int) mesh.Port {
	return mesh.Port{Name: name, Port: port, TargetPort: targetPort}
}

// serveAppTLS makes a pod's echo server accept TLS at a port.
func serveAppTLS(t *testing.T, pod *mesh.Pod, port int) {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(accesstest.NewCA(t).ServerFiles())
	if err != nil {
		t.Fatal(err)
	}
	pod.Serve(t, tls.NewListener(pod.Listen(t, port), &tls.Config{Certificates: []tls.Certificate{pair}}))
}
