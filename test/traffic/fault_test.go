package traffic

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// A fault breaks all calls to a service of its own, which runs on the serving cluster.
type fault struct {
	name      string // of the service
	protocol  string // default HTTP
	fields    string // of the Service document
	otherPort string // an entry of ports
	inject    func(*fault) (repair func())

	isRemote   bool   // the caller is in the other cluster
	outsideURL string // the caller is outside the mesh, and calls this URL
	isAppDown  bool   // callers in the mesh would fail too, although only outsideURL is called
	isIdle     bool   // nobody calls, except to confirm the fault

	want  string // the state of the service's health, and one of its reasons
	limit string // for a fault that stays green: the words with which the health page admits that

	site    *faultSite
	pod     *mesh.Pod
	handler atomic.Pointer[http.HandlerFunc] // replaces the app's 200
}

// A faultSite has one caller in each cluster, and one outside the mesh.
type faultSite struct {
	*evidenceSite
	web, till, outsider *mesh.Pod
}

// notListening is the iptables rule that makes an app refuse its sidecar.
const notListening = "-p tcp --dport 7000 -j REJECT --reject-with tcp-reset"

// agentMaturity is the age from which an agent knows how often calls usually fail.
const agentMaturity = 15 * time.Minute

// TestGreenMeansCallsWork checks that every lasting fault either shows in all views of a service's health, or is a documented limit.
func TestGreenMeansCallsWork(t *testing.T) {
	t.Parallel()
	s := &faultSite{evidenceSite: newEvidenceSite(t)}
	matureAt := time.Now().Add(agentMaturity)
	const impatient = "routes: [{name: quick, timeout: 2s}]"
	hang := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

	quick := []*fault{
		{name: "scaled", isRemote: true, inject: deletePod, want: "Degraded NoPods"},
		{name: "scaled-nearby", inject: deletePod, want: "Degraded NoPods"},
		{name: "idle", isIdle: true, inject: deletePod, want: "Unknown NoPods"},
		{name: "undeployed", isIdle: true, inject: undeploy, want: "Unknown Placement"},
		{name: "canary", isIdle: true, inject: routeToAbsentVersions, want: "Unknown Version"},
		{
			name: "secret", inject: referToAbsentSecret, want: "Degraded Ingress", outsideURL: "https://secret.example",
			fields: "expose: {hosts: [secret.example], tls: {credentialName: secret}}",
		},
		{
			name: "port", inject: closeIngressPort, want: "Degraded Ingress", outsideURL: "http://port.example:1883",
			fields: "expose: {}", otherPort: "{name: tcp, port: 1883, targetPort: 9090, protocol: TCP}",
		},
		{
			name: "exposed", inject: deletePod, want: "Degraded FailedCalls", outsideURL: "http://exposed.example", isAppDown: true,
			fields: "expose: {hosts: [exposed.example]}",
		},
		{
			name: "dead", inject: firewall(notListening), want: "Degraded FailedCalls", outsideURL: "http://dead.example", isAppDown: true,
			fields: "expose: {hosts: [dead.example]}",
		},
		{name: "database", isRemote: true, protocol: "TCP", inject: firewall(notListening), want: "Degraded FailedCalls"},
		{name: "denied", inject: install("security", "AuthorizationPolicy", "selector: {matchLabels: {app: denied}}, action: DENY, rules: [{}]"), want: "Degraded FailedCalls"},
		{name: "deaf", inject: firewall(notListening), want: "Degraded FailedCalls"},
		{name: "buggy", inject: serve(http.NotFound), limit: "your app's own errors"},

		{name: "selector", inject: changeService("nobody", "http", 7000), want: "Degraded Service"},
		{name: "target", inject: changeService("target", "http", 7001), want: "Degraded TargetPort"},
		{name: "plaintext", inject: install("networking", "DestinationRule", "host: plaintext, trafficPolicy: {tls: {mode: DISABLE}}"), want: "Degraded ForeignRouting"},
		{name: "identity", inject: install("networking", "DestinationRule", "host: identity, trafficPolicy: {tls: {mode: ISTIO_MUTUAL, subjectAltNames: [stale]}}"), want: "Degraded FailedCalls"},
		{name: "account", inject: mistypeAccount, want: "Degraded ServiceAccount"},
		{name: "chaos", limit: "injected fault", inject: install("networking", "VirtualService",
			"hosts: [chaos], http: [{fault: {abort: {httpStatus: 503, percentage: {value: 100}}}, route: [{destination: {host: chaos}}]}]")},
		{name: "unrouted", want: "Degraded FailedCalls", inject: install("networking", "VirtualService",
			"hosts: [unrouted], http: [{match: [{uri: {exact: /unused}}], route: [{destination: {host: unrouted}}]}]")},
		{name: "protocol", inject: changeService("protocol", "http2", 7000), limit: "protocol error"},
		{name: "hole", inject: firewall("-p tcp --dport 15006 -j DROP"), want: "Degraded FailedCalls"},
		{name: "stuck", inject: serve(hang), limit: "A hung app"},
	}
	outages := []*fault{
		{
			name: "renamed", inject: rollOutRename, limit: "a formerly exposed host", outsideURL: "http://renamed.example",
			fields: "expose: {hosts: [renamed.example]}",
		},
		{name: "hanging", isRemote: true, fields: impatient, inject: serve(hang), want: "Degraded FailedCalls"},
		{name: "dropping", inject: serve(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }), want: "Degraded FailedCalls"},
	}
	slow, scanned := &fault{name: "slow", fields: impatient}, &fault{name: "scanned"}
	s.deploy(slices.Concat(quick, outages, []*fault{slow, scanned}))

	keepCalling(t, s.outsider, "GET", scanned.url())
	keepCalling(t, s.outsider, "GET", "http://"+s.server.IngressIP)
	s.try(quick, scanned)

	wait.Every(t, time.Second, agentMaturity, "the agents to learn what is usual", func() error {
		if time.Now().Before(matureAt) {
			return fmt.Errorf("that takes until %s", matureAt)
		}
		return nil
	})
	var calls atomic.Int64
	serve(func(w http.ResponseWriter, r *http.Request) {
		if calls.Add(1)%10 == 0 {
			hang(w, r)
		}
	})(slow)
	s.try(outages, scanned, slow)
}

// deploy starts the callers and the services, and waits until all calls work.
func (s *faultSite) deploy(faults []*fault) {
	t := s.t
	s.web, s.till = s.server.Pod(t, mesh.PodConfig{App: "web"}), s.caller.Pod(t, mesh.PodConfig{App: "till"})
	s.outsider = s.server.Pod(t, mesh.PodConfig{App: "outsider", NoSidecar: true})
	s.server.Gateway(t, "ingress")
	s.createSecret("secret")
	s.openIngressPort()

	placements, documents := []string{"web a", "till c"}, ""
	for _, f := range faults {
		f.site = s
		f.createService()
		f.startPod()
		s.mesh.AddName(t, f.name+".example", s.server.IngressIP)
		placements = append(placements, f.name+" a")
		documents += f.document(f.fields)
	}
	s.mesh.Apply(t, groupDoc("", placements...)+documents)
	for _, f := range faults {
		wait.Every(t, time.Second, detectionLimit, f.name+" to work", f.checkWorks)
		if !f.isIdle {
			go f.keepCalling()
		}
	}
}

// try injects all faults at once, and then repairs them. The services with harmless noise must stay green.
func (s *faultSite) try(faults []*fault, harmless ...*fault) {
	await := func(stage string, check func(*fault) error) {
		deadline := time.Now().Add(detectionLimit)
		for _, f := range faults {
			s.t.Run(f.name+" "+stage, func(t *testing.T) {
				wait.Every(t, 5*time.Second, max(time.Until(deadline), 30*time.Second), "the health to follow", func() error { return check(f) })
			})
		}
	}

	var repairs []func()
	for _, f := range faults {
		repairs = append(repairs, f.inject(f))
	}
	await("fails", (*fault).checkFails)
	for _, f := range harmless {
		if err := f.checkHealth("Healthy"); err != nil {
			s.t.Errorf("%s: %v", f.name, err)
		}
	}

	for _, repair := range repairs {
		repair()
	}
	await("recovers", (*fault).checkWorks)
	s.expectErrors("the clusters are healthy")
}

func (f *fault) caller() *mesh.Pod {
	if f.isRemote {
		return f.site.till
	}
	return f.site.web
}

func (f *fault) document(fields string) string {
	return serviceDoc(f.name, f.name, "ports: [{port: 80, targetPort: 7000, protocol: "+cmp.Or(f.protocol, "HTTP")+"}, "+f.otherPort+"], "+fields) +
		clientDoc(f.name, f.caller().App)
}

func (f *fault) url() string {
	return mesh.Expand(f.site.t, "http://"+f.name+".${NS}.svc.cluster.local/")
}

func (f *fault) createService() {
	ports := []mesh.Port{servicePort(strings.ToLower(cmp.Or(f.protocol, "HTTP")), 80, 7000)}
	if f.otherPort != "" {
		ports = append(ports, servicePort("tcp", 1883, 9090))
	}
	f.site.server.Service(f.site.t, f.name, ports...)
}

// startPod starts an app that speaks only HTTP/1.1.
func (f *fault) startPod() {
	f.pod = f.site.server.Pod(f.site.t, mesh.PodConfig{App: f.name})
	go http.Serve(f.pod.Listen(f.site.t, 7000), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if handler := f.handler.Load(); handler != nil {
			(*handler)(w, r)
		}
	}))
}

func (f *fault) call() mesh.Response {
	client := f.caller().Client()
	if f.outsideURL != "" {
		client = f.site.outsider.Client()
		client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
	} else {
		client.Timeout = 35 * time.Second // a sidecar tries to connect for 30 seconds
	}
	return mesh.Call(client, "GET", cmp.Or(f.outsideURL, f.url()))
}

// keepCalling starts a call every two seconds, whether or not the last one has ended.
func (f *fault) keepCalling() {
	for tick := time.Tick(2 * time.Second); f.site.t.Context().Err() == nil; <-tick {
		go f.call()
	}
}

func (f *fault) why() (string, error) {
	target := f.url()
	if f.protocol == "TCP" {
		target = f.name
	}
	return f.site.mesh.Hub.TryRun(f.site.t, "", "why", f.caller().App, target)
}

func (f *fault) checkWorks() error {
	if r := f.call(); r.Status != http.StatusOK {
		return fmt.Errorf("the call returns %v", r)
	}
	if out, err := f.why(); err != nil {
		return fmt.Errorf("why answers: %s", out)
	}
	return f.checkHealth("Healthy")
}

func (f *fault) checkFails() error {
	t := f.site.t
	if r := f.call(); r.Status == http.StatusOK {
		return fmt.Errorf("the call returns %v", r)
	}
	if f.limit != "" {
		if !strings.Contains(testfile.Read(t, repository.Path(t, "docs/reference/health.md")), f.limit) {
			return fmt.Errorf("the health page doesn't say %q", f.limit)
		}
		return nil
	}
	// The question is about a caller in the mesh, whom a fault of the ingress must not affect.
	if out, err := f.why(); (err == nil) != (f.outsideURL != "" && !f.isAppDown) {
		return fmt.Errorf("why answers: %s", out)
	}
	return f.checkHealth(f.want)
}

// checkHealth compares want with the service's status and its row, with the status of its clusters, and with both kinds of wait.
func (f *fault) checkHealth(want string) error {
	t, hub := f.site.t, f.site.mesh.Hub
	state, reason, _ := strings.Cut(want, " ")
	var status response.IntentStatus
	hub.Get(t, mesh.Expand(t, servicePath(f.name)+"/status"), &status)
	worst := slices.MinFunc(status.Clusters, func(a, b response.IntentDelivery) int {
		return slices.Index(response.HealthStates, a.Health.State) - slices.Index(response.HealthStates, b.Health.State)
	})
	if string(worst.Health.State) != state || !strings.Contains(worst.Health.Reason, reason) {
		return fmt.Errorf("the health is %+v with %+v, and the failed calls are %q", worst.Health, worst.Findings, f.site.reportedCalls())
	}

	if row := hub.Run(t, "", "get", "service", f.name); !strings.Contains(strings.ToLower(row), strings.ToLower(state)) {
		return fmt.Errorf("the row is %s", row)
	}
	isDegraded := worst.Health.State == response.StateDegraded
	if out, _ := hub.TryRun(t, "", "status", worst.Cluster); isDegraded && !(strings.Contains(out, state) && strings.Contains(out, reason)) {
		return fmt.Errorf("the cluster's status is %s", out)
	}
	for condition, isMet := range map[string]bool{"ready": !isDegraded, "healthy": worst.Health.State == response.StateHealthy} {
		if out, err := hub.TryRun(t, "", "wait", "service", f.name, "--for", condition, "--timeout", "2s"); (err == nil) != isMet {
			return fmt.Errorf("wait --for %s prints: %s", condition, out)
		}
	}
	return nil
}

func deletePod(f *fault) (repair func()) {
	f.pod.Delete(f.site.t)
	return f.startPod
}

func undeploy(f *fault) (repair func()) {
	f.pod.Delete(f.site.t)
	f.site.server.Kubectl(f.site.t, mesh.Expand(f.site.t, "--namespace ${NS} delete service "+f.name))
	return func() { f.createService(); f.startPod() }
}

func routeToAbsentVersions(f *fault) (repair func()) {
	route := routeDoc(f.name, "all", splitByVersion(10))
	if plan := f.site.mesh.Apply(f.site.t, route, "--dry-run"); !strings.Contains(plan, "version=v2, which has no pods on a") {
		f.site.t.Errorf("the dry run doesn't warn: %s", plan)
	}
	f.site.mesh.Apply(f.site.t, route)
	return func() { f.site.mesh.Hub.Delete(f.site.t, mesh.Expand(f.site.t, servicePath(f.name)+"/routes/all")) }
}

func mistypeAccount(f *fault) (repair func()) {
	f.site.mesh.Apply(f.site.t, intentDoc(servicePath(f.name)+"/clients/web", "app: web, labels: {app: web}, serviceAccount: wbe"))
	return func() { f.site.mesh.Apply(f.site.t, clientDoc(f.name, "web")) }
}

// rollOutRename mistypes the service's exposed host. The calls to the old name must pause the rollout.
func rollOutRename(f *fault) (repair func()) {
	t, m := f.site.t, f.site.mesh
	strategy := testfile.Temp(t, "{waves: [{clusters: [a]}], soak: 30m}")
	out := m.Apply(t, f.document(strings.Replace(f.fields, "example", "exmaple", 1)), "--rollout", strategy)
	if !strings.Contains(out, "to the old host renamed.example will fail") {
		t.Errorf("the write doesn't warn: %s", out)
	}
	return func() {
		var status response.FleetStatus
		wait.ForText(t, detectionLimit, "renamed.example", func() string {
			m.Hub.Get(t, "/v2/status", &status)
			return status.Rollouts[0].Reason
		})
		m.Hub.Run(t, "", "rollout", "abort", status.Rollouts[0].Name)
	}
}

func serve(handler http.HandlerFunc) func(*fault) func() {
	return func(f *fault) func() {
		f.handler.Store(&handler)
		return func() { f.handler.Store(nil) }
	}
}

func firewall(rule string) func(*fault) func() {
	return func(f *fault) func() {
		f.pod.Run(f.site.t, "iptables -I INPUT "+rule)
		return func() { f.pod.Run(f.site.t, "iptables -D INPUT "+rule) }
	}
}

// install creates an Istio object behind Meshwright's back.
func install(group, kind, spec string) func(*fault) func() {
	return func(f *fault) func() {
		t, c := f.site.t, f.site.server
		c.Apply(t, fmt.Sprintf(`{apiVersion: %s.istio.io/v1, kind: %s, metadata: {name: %s, namespace: "${NS}"}, spec: {%s}}`, group, kind, f.name, spec))
		return func() { c.Kubectl(t, mesh.Expand(t, "--namespace ${NS} delete "+kind+" "+f.name)) }
	}
}

// changeService gives the Kubernetes Service another app, or another port.
func changeService(app, portName string, targetPort int) func(*fault) func() {
	return func(f *fault) func() {
		addServiceOf(f.site.t, f.site.server, f.name, app, servicePort(portName, 80, targetPort))
		return f.createService
	}
}

func (s *faultSite) createSecret(name string) {
	certificate, key := accesstest.NewCA(s.t).ServerFiles("secret.example")
	s.server.Apply(s.t, fmt.Sprintf(`{apiVersion: v1, kind: Secret, type: kubernetes.io/tls, metadata: {name: %s, namespace: istio-system},
  data: {tls.crt: %s, tls.key: %s}}`, name, fileAsBase64(s.t, certificate), fileAsBase64(s.t, key)))
}

// referToAbsentSecret has the same effect as a Secret in the wrong namespace.
func referToAbsentSecret(f *fault) (repair func()) {
	f.site.mesh.Apply(f.site.t, f.document(strings.Replace(f.fields, "credentialName: secret", "credentialName: absent", 1)))
	return func() { f.site.createSecret("absent") }
}

const patchIngress = "--namespace istio-system patch service istio-ingressgateway --type json --patch-file "

func (s *faultSite) openIngressPort() {
	s.server.Kubectl(s.t, patchIngress+testfile.Temp(s.t, `[{"op": "add", "path": "/spec/ports/0", "value": {"name": "tcp-mqtt", "port": 1883}}]`))
}

func closeIngressPort(f *fault) (repair func()) {
	f.site.server.Kubectl(f.site.t, patchIngress+testfile.Temp(f.site.t, `[{"op": "remove", "path": "/spec/ports/0"}]`))
	return f.site.openIngressPort
}
