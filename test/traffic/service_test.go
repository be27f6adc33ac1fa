package traffic

import (
	"crypto/tls"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestProtocols calls a service of each protocol and shape under both of its names, from the same cluster and
// from another cluster. Each Service maps its port.
func TestProtocols(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	server := a.Pod(t, mesh.PodConfig{App: "server", Ports: []int{8000, 8001, 8002, 8003, 8009, 8010, 8011, 8020, 8021, 8022, 8023}, Hostname: "first", Subdomain: "headless"})
	server.ServeGRPC(t, 8004)
	serveAppTLS(t, server, 8005)
	serveAppTLS(t, server, 8006)
	serveGreeting(server.Listen(t, 8007))
	serveGreeting(server.Listen(t, 8008))
	near, far := a.Pod(t, mesh.PodConfig{App: "frontend"}), b.Pod(t, mesh.PodConfig{App: "frontend"})
	stranger := b.Pod(t, mesh.PodConfig{App: "stranger"})

	intents := groupDoc("", "server a", "frontend a b")
	var cases []callCase
	expect := func(call string, rejection int) {
		cases = append(cases, callCase{near, call, 200}, callCase{far, call, 200}, callCase{stranger, call, rejection})
	}
	for i, s := range []struct {
		name, protocol, scheme string
		port, rejection        int
	}{
		{"pages", "HTTP", "http", 80, 403},
		{"streams", "HTTP2", "h2c", 80, 403},
		{"stock", "TCP", "http", 5432, mesh.NoAnswer},
		{"ledger", "TCP", "http", 5432, mesh.NoAnswer},
		{"prices", "GRPC", "grpc", 9090, 403},
		{"vault", "TLS", "https", 8443, mesh.NoAnswer},
		{"safe", "HTTPS", "https", 443, mesh.NoAnswer},
		{name: "mail", protocol: "TCP", port: 25},
		{name: "mysql", protocol: "MYSQL", port: 3306},
		{"browser", "GRPC-WEB", "http", 80, 403},
		{"documents", "MONGO", "http", 27017, mesh.NoAnswer},
		{"cache", "REDIS", "http", 6379, mesh.NoAnswer},
	} {
		addServiceOf(t, a, s.name, "server", servicePort(strings.ToLower(s.protocol), s.port, 8000+i))
		intents += serviceDoc(s.name, "server", fmt.Sprintf("port: %d, targetPort: %d, protocol: %s", s.port, 8000+i, s.protocol)) + clientDoc(s.name, "frontend")
		if s.scheme != "" {
			expect(fmt.Sprintf("GET %s://%s${DOMAIN}:%d/shop.Items/Get", s.scheme, s.name, s.port), s.rejection)
		}
	}

	a.Apply(t, `{apiVersion: v1, kind: Service, metadata: {name: headless, namespace: "${NS}"}, spec: {clusterIP: None, selector: {app: server}, ports: [{name: tcp, port: 8020}]}}`)
	intents += serviceDoc("headless", "server", "port: 8020, targetPort: 8020, protocol: TCP, headless: true") + clientDoc("headless", "frontend")
	expect("GET http://headless${DOMAIN}:8020", mesh.NoAnswer)
	const instance = "GET http://first.headless.${NS}.svc.cluster.local:8020"
	cases = append(cases, callCase{near, instance, 200}, callCase{far, instance, mesh.NoAnswer})

	addServiceOf(t, a, "named", "server", servicePort("http", 80, 8021))
	intents += serviceDoc("named", "server", `port: 80, targetPort: 8021, protocol: HTTP, globalName: "api.${NS}.example"`) + clientDoc("named", "frontend")
	expect("GET http://api.${NS}.example", 403)
	cases = append(cases, callCase{far, "GET http://named.${NS}.mesh.internal", mesh.NoAnswer})

	// Two intents describe one service, and each has its own port and client.
	addServiceOf(t, a, "shared", "server", servicePort("http", 80, 8022), servicePort("tcp", 7000, 8023))
	intents += serviceDoc("shared", "server", "port: 80, targetPort: 8022, protocol: HTTP") + clientDoc("shared", "frontend") +
		intentDoc(servicePath("shared-tcp"), "app: server, labels: {app: server}, serviceName: shared, port: 7000, targetPort: 8023, protocol: TCP") +
		intentDoc(servicePath("shared-tcp")+"/clients/other", "app: frontend, labels: {app: stranger}, serviceAccount: stranger")
	expect("GET http://shared${DOMAIN}", 403)
	cases = append(cases, callCase{stranger, "GET http://shared${DOMAIN}:7000", 200}, callCase{far, "GET http://shared${DOMAIN}:7000", mesh.NoAnswer})

	m.Apply(t, intents)
	expectCases(t, byBothNames(cases))

	for _, domain := range bothNames {
		for _, from := range []*mesh.Pod{near, far} {
			for service, port := range map[string]int{"stock": 8002, "ledger": 8003} {
				if got := makeCall(t, from, "GET http://"+service+domain+":5432"); got.Echo.Port != port {
					t.Errorf("%s: %s got %v at port %d, want port %d", from.Name, service+domain, got, got.Echo.Port, port)
				}
			}
			if got := makeCall(t, from, "GET h2c://streams"+domain); got.Echo.Proto != "HTTP/2.0" {
				t.Errorf("%s: an HTTP2 service got %v with %q", from.Name, got, got.Echo.Proto)
			}
		}
		for _, address := range []string{"mail" + domain + ":25", "mysql" + domain + ":3306"} {
			// Envoy authorizes a connection at the client's first byte, so an undeclared caller may receive the
			// greeting.
			for _, from := range []*mesh.Pod{near, far, stranger} {
				if err := greetAndAsk(t, from, address); (err != nil) != (from == stranger) {
					t.Errorf("%s: the dialog with %s has ended with the error %v", from.Name, address, err)
				}
			}
		}
	}
}

// serveGreeting serves a server-first protocol until l is closed. On each connection it sends a greeting and
// then answers one command.
func serveGreeting(l net.Listener) {
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() {
				defer conn.Close()
				fmt.Fprintln(conn, "ready")
				var command string
				if _, err := fmt.Fscanln(conn, &command); err == nil {
					fmt.Fprintln(conn, command)
				}
			}()
		}
	}()
}

// greetAndAsk waits for the greeting of [serveGreeting], and then for the answer to a command.
func greetAndAsk(t *testing.T, from *mesh.Pod, address string) error {
	conn, err := from.Dial(t.Context(), "tcp", mesh.Expand(t, address))
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(20 * time.Second)); err != nil {
		return err
	}
	if _, err := fmt.Fscanf(conn, "ready\n"); err != nil {
		return err
	}
	fmt.Fprintln(conn, "hello")
	_, err = fmt.Fscanf(conn, "hello\n")
	return err
}

// TestTLSModes checks tlsMode, and services whose pods have no sidecar.
func TestTLSModes(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	serveAppTLS(t, a.Pod(t, mesh.PodConfig{App: "server"}), 8443)
	a.Pod(t, mesh.PodConfig{App: "legacy", NoSidecar: true})
	near, far := a.Pod(t, mesh.PodConfig{App: "frontend"}), b.Pod(t, mesh.PodConfig{App: "frontend"})
	plain := a.Pod(t, mesh.PodConfig{App: "plain", NoSidecar: true})
	addServiceOf(t, a, "mutual", "server", servicePort("http", 80, 8080))
	addServiceOf(t, a, "none", "server", servicePort("http", 80, 9090))
	addServiceOf(t, a, "simple", "server", servicePort("tls", 443, 8443))
	addServiceOf(t, a, "legacy", "legacy", servicePort("http", 80, 8080))

	intents := groupDoc("", "server a", "legacy a", "frontend a b")
	for _, s := range [][3]string{
		{"mutual", "server", "port: 80, targetPort: 8080, protocol: HTTP"},
		{"none", "server", "port: 80, targetPort: 9090, protocol: HTTP, tlsMode: DISABLE"},
		{"simple", "server", "port: 443, targetPort: 8443, protocol: TLS, tlsMode: SIMPLE"},
		{"legacy", "legacy", `port: 80, targetPort: 8080, protocol: HTTP, mesh: no-proxy`},
	} {
		intents += serviceDoc(s[0], s[1], s[2]+", authorization: open") + clientDoc(s[0], "frontend")
	}
	m.Apply(t, intents)
	const local = ".${NS}.svc.cluster.local"
	expectCases(t, append(byBothNames([]callCase{
		{near, "GET http://mutual${DOMAIN}", 200},
		{far, "GET http://mutual${DOMAIN}", 200},
		{near, "GET http://none${DOMAIN}", 200},
		{far, "GET http://none${DOMAIN}", 200},
		{near, "GET https://simple${DOMAIN}", 200},
		{far, "GET https://simple${DOMAIN}", 200},
		{near, "GET http://legacy${DOMAIN}", 200},
		{far, "GET http://legacy${DOMAIN}", anyRejection},
	}),
		callCase{plain, "GET http://mutual" + local, mesh.NoAnswer},
		callCase{plain, "GET http://none" + local, 200},
		callCase{plain, "GET https://simple" + local, 200},
		callCase{plain, "GET http://legacy" + local, 200}))

	// A sidecar passes the identity of a mutual TLS caller to its app.
	for _, c := range []struct {
		from     *mesh.Pod
		service  string
		isMutual bool
	}{{near, "mutual", true}, {far, "mutual", true}, {near, "none", false}, {far, "none", true}} {
		for _, domain := range bothNames {
			got := makeCall(t, c.from, "GET http://"+c.service+domain)
			if identity := got.Echo.Header.Get("X-Forwarded-Client-Cert"); got.Status != 200 || strings.Contains(identity, "/sa/frontend") != c.isMutual {
				t.Errorf("%s: %s got %v with the identity %q, want mutual TLS: %v", c.from.Name, c.service+domain, got, identity, c.isMutual)
			}
		}
	}
}

// TestSimpleTLS checks that sidecars originate TLS to apps that terminate it themselves, whether or not the app
// has a sidecar. The sidecars verify the app's certificate against their system CAs.
func TestSimpleTLS(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	bare, proxied := a.Pod(t, mesh.PodConfig{App: "bare", NoSidecar: true}), a.Pod(t, mesh.PodConfig{App: "proxied"})
	ours := "DNS:*" + bothNames[0] + ",DNS:*" + bothNames[1]
	for name, hosts := range map[string]string{"trusted": ours, "unknown": ours, "foreign": "DNS:other.example"} {
		bare.Run(t, mesh.Expand(t, fmt.Sprintf(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=%s -keyout %[1]s.key -out %[1]s.crt \
			-addext 'subjectAltName=%s'`, name, hosts)))
	}
	m.Trust(t, filepath.Join(bare.Dir, "trusted.crt"))
	m.Trust(t, filepath.Join(bare.Dir, "foreign.crt"))
	web := a.Pod(t, mesh.PodConfig{App: "web"})
	intents := groupDoc("", "bare a", "proxied a", "web a")
	var cases []callCase
	for i, s := range []struct {
		name, protocol, certificate string
		pod                         *mesh.Pod
		want                        int
	}{
		{"pages", "HTTP", "trusted", bare, 200},
		{"stock", "TCP", "trusted", bare, 200},
		{"impostor", "HTTP", "unknown", bare, 503},
		{"stranger", "TCP", "foreign", bare, mesh.NoAnswer},
		{"ledger", "TCP", "trusted", proxied, 200},
		{"shielded", "HTTP", "trusted", proxied, 503},
	} {
		pair, err := tls.LoadX509KeyPair(filepath.Join(bare.Dir, s.certificate+".crt"), filepath.Join(bare.Dir, s.certificate+".key"))
		if err != nil {
			t.Fatal(err)
		}
		s.pod.Serve(t, tls.NewListener(s.pod.Listen(t, 8440+i), &tls.Config{Certificates: []tls.Certificate{pair}}))
		addServiceOf(t, a, s.name, s.pod.App, servicePort(strings.ToLower(s.protocol), 8000+i, 8440+i))
		intents += serviceDoc(s.name, s.pod.App, fmt.Sprintf("port: %d, targetPort: %d, protocol: %s, authorization: open, tlsMode: SIMPLE, mesh: %s",
			8000+i, 8440+i, s.protocol, map[*mesh.Pod]string{bare: "no-proxy", proxied: "full"}[s.pod])) + clientDoc(s.name, "web")
		cases = append(cases, callCase{web, fmt.Sprintf("GET http://%s${DOMAIN}:%d", s.name, 8000+i), s.want})
	}
	const warning = "with tlsMode SIMPLE, calls to HTTP ports from within the cluster fail"
	if out := m.Apply(t, intents); strings.Count(out, warning) != 1 || !strings.Contains(out, "shielded on a: "+warning) {
		t.Errorf("the write must warn of the service shielded alone:\n%s", out)
	}
	expectCases(t, byBothNames(cases))
}
