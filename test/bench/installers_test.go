//go:build manual

package bench

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/httpgzip"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
)

func TestCapacityInstallers(t *testing.T) {
	part := newPart(t, fmt.Sprintf("one change wakes the installers of %d shops, or of a carrier's 400 sites", *shopsFlag))
	part.Settings["all"] = "each installer has its own connection with TLS and HTTP/2, and accepts gzip"
	part.Settings[ours] = "one node with client certificates, role bindings and signatures; each installer reports, and holds a long poll"

	var file string
	startChain := func(r row) *chainHub {
		c := &chainHub{r.startNode(), fleettest.Chain{Shops: *shopsFlag, HasTrustDomains: true}}
		c.store(c.chain.Ops(r)...)
		file = c.send("GET", c.node.URL()+fleettest.ShopPath(0).URL()+"/bundle", "")
		return c
	}
	revoke := func(f *installerFleet, round int) {
		f.admin("DELETE", fmt.Sprint(fleettest.ChainService(fmt.Sprint("local-", round)).URL(), "/clients/local-", round+1), "")
	}

	run(t, part, ours+", like shops", func(r row) { startChain(r).measureInstallers(*shopsFlag, xdsclients.Name, revoke) })
	run(t, part, ours+", shops that all differ", func(r row) {
		c := startChain(r)
		var routes []intent.Op
		for i := range *shopsFlag {
			spec := fleettest.IstioResourceSpec(xdsclients.Name(i), 0)
			spec.Clusters.Clusters[0].Cluster = xdsclients.Name(i)
			routes = append(routes, fleettest.PutOp(r, fleettest.ChainGroup.Child(intent.KindIstioResource, xdsclients.Name(i)), spec))
		}
		c.store(routes...)
		c.measureInstallers(*shopsFlag, xdsclients.Name, revoke)
	})
	run(t, part, "a static file for like shops", func(r row) { r.measureFileServer(file) })

	compareBinaries(t, part, "the carrier", func(r row) {
		carrier := fleettest.Carrier{Sites: 400, Regions: 1}
		h := r.startNode()
		h.send("POST", h.node.URL()+"/v2/apply", carrier.Documents())
		h.measureInstallers(carrier.Sites, siteName, func(f *installerFleet, round int) {
			f.admin("POST", "/v2/apply", carrier.CoreCluster(0, fmt.Sprint("198.19.0.", round+1)))
		})
	})
}

// newHTTPSClient returns a client with its own connection, and a certificate for user.
func newHTTPSClient(authority *accesstest.CA, user string) *http.Client {
	certificate := authority.ClientCertificate(&x509.Certificate{Subject: pkix.Name{CommonName: user}})
	return &http.Client{Transport: &http.Transport{
		ForceAttemptHTTP2: true,
		TLSClientConfig:   &tls.Config{RootCAs: authority.Pool, ServerName: "localhost", Certificates: []tls.Certificate{certificate}},
	}}
}

// installerFleet is a node whose clusters have simulated installers. They neither decompress nor apply their bundles.
type installerFleet struct {
	*hub
	url         string
	adminClient *http.Client

	downloads, reports, bytes, failures atomic.Int64
}

func (f *installerFleet) admin(method, path, body string) string {
	answer, err := process.Send(f.Context(), f.adminClient, method, f.url+path, body)
	if f.check(err); answer.Status >= 300 {
		f.Fatalf("%s %s: %s", method, path, answer.Body)
	}
	return answer.Body
}

// measureInstallers restarts the node with TLS, connects the installers, and measures two changes that affect them all.
func (h *hub) measureInstallers(count int, name func(int) string, change func(f *installerFleet, round int)) {
	var documents strings.Builder
	for i := range count {
		documents.WriteString(fleettest.FormatDocument("RoleBinding", "name: "+name(i), fmt.Sprintf("role: installer, cluster: %s, subjects: [{user: %[1]s}]", name(i))))
	}
	for round := range 2 {
		documents.WriteString(fleettest.FormatDocument("Cluster", fmt.Sprint("name: stolen-", round), fmt.Sprintf("trustDomain: stolen-%d.example", round)))
	}
	h.send("POST", h.node.URL()+"/v2/apply", documents.String())

	cert, key := h.authority.ServerFiles("localhost")
	_, signingKey, _ := accesstest.NewSigningKey(h)
	h.node.Kill()
	h.node.AddFlags("--rest-cert", cert, "--rest-key", key, "--rest-client-ca", h.authority.CAFile, "--admin", "admin", "--signing-key-file", signingKey)
	h.node.Launch(h)
	h.pid = h.node.PID()
	f := &installerFleet{hub: h, url: strings.Replace(h.node.URL(), "http:", "https:", 1), adminClient: newHTTPSClient(h.authority, "admin")}
	wait.True(h, "the node", func() bool {
		answer, _ := process.Send(h.Context(), f.adminClient, "GET", f.url+"/readyz", "")
		return answer.Status == http.StatusOK
	})
	h.settle(h.pid)

	before := h.cpu(h.pid)
	var installers sync.WaitGroup
	h.Cleanup(installers.Wait)
	for i := range count {
		client := newHTTPSClient(h.authority, name(i))
		installers.Go(func() { f.runInstaller(client, f.url+"/v2/clusters/"+name(i)) })
		if i%100 == 0 { // otherwise the clients' own handshakes would time out
			f.await(&f.reports, i-100)
		}
	}
	f.await(&f.reports, count)
	h.settle(h.pid)
	h.add("first connections and reports: CPU, s", (h.cpu(h.pid)-before)/1000)

	for round := range 2 {
		f.measureChange(count, fmt.Sprint("stolen-", round), func() { change(f, round) })
	}
	h.add("failed requests", float64(f.failures.Load()))
	h.add("peak memory, MB", h.peakResident(h.pid))
	h.add("live memory, MB", h.liveMemory())
	if *profiles {
		h.saveProfiles("", 20*time.Second, func(func() bool) { change(f, 2) })
	}
}

func (f *installerFleet) await(counter *atomic.Int64, count int) {
	wait.Every(f, 10*time.Millisecond, 10*time.Minute, "the installers", func() error {
		if done := counter.Load(); done < int64(count) {
			return fmt.Errorf("%d of %d are done, and %d requests have failed", done, count, f.failures.Load())
		}
		return nil
	})
}

// runInstaller downloads and reports each bundle of a cluster, until the test ends.
func (f *installerFleet) runInstaller(client *http.Client, url string) {
	defer client.CloseIdleConnections()
	send := func(method, path, body string) (answer process.Response) {
		for f.Context().Err() == nil {
			answer, err := process.Send(f.Context(), client, method, url+path, body, "Accept-Encoding: gzip")
			if err == nil && answer.Status < 400 {
				return answer
			}
			if f.Context().Err() == nil && f.failures.Add(1) == 1 {
				f.Log("the first failure:", err, answer.Body)
			}
			time.Sleep(time.Second)
		}
		return answer
	}

	for etag := ""; f.Context().Err() == nil; {
		if bundle := send("GET", "/bundle?watch=true&etag="+etag, ""); bundle.Status == http.StatusOK {
			f.bytes.Add(int64(len(bundle.Body)))
			f.downloads.Add(1)
			etag = strings.Trim(bundle.Header.Get("ETag"), `"`)
			send("POST", "/reports", fmt.Sprintf(`{"revision":%s,"hash":%q}`, bundle.Header.Get("Meshwright-Revision"), etag))
			f.reports.Add(1)
		}
	}
}

// measureChange probes the node throughout a change, and quarantines the cluster stolen when a quarter of the installers have the change.
func (f *installerFleet) measureChange(count int, stolen string, change func()) {
	f.downloads.Store(0)
	f.reports.Store(0)
	f.bytes.Store(0)
	var slowest time.Duration
	var prober sync.WaitGroup
	prober.Go(func() {
		for ticks := time.Tick(100 * time.Millisecond); f.reports.Load() < int64(count) && f.Context().Err() == nil; <-ticks {
			start := time.Now()
			if answer, _ := process.Send(f.Context(), f.adminClient, "GET", f.url+"/readyz", ""); answer.Status != http.StatusOK {
				f.failures.Add(1)
			}
			slowest = max(slowest, time.Since(start))
		}
	})

	before, start := f.cpu(f.pid), time.Now()
	change()
	f.await(&f.downloads, count/4)
	asked := time.Now()
	f.admin("PUT", "/v2/clusters/"+stolen+"/quarantine", "")
	f.add("a quarantine meanwhile, s", time.Since(asked).Seconds())
	f.await(&f.downloads, count)
	f.add("the last download, s", time.Since(start).Seconds())
	f.await(&f.reports, count)
	f.add("the last report, s", time.Since(start).Seconds())
	prober.Wait()
	f.settle(f.pid)

	f.add("a change: CPU, s", (f.cpu(f.pid)-before)/1000)
	f.add("a change: bodies, MB", float64(f.bytes.Load())/1e6)
	f.add("the slowest probe, s", slowest.Seconds())
}

// serveFile serves one file from memory, which is the least that any server must do.
func serveFile(addr, name, certFile, keyFile string) error {
	content, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	return http.ListenAndServeTLS(addr, certFile, keyFile, httpgzip.File("application/json", content))
}

func (r row) measureFileServer(content string) {
	authority, addr := accesstest.NewCA(r), process.FreeAddr(r)
	cert, key := authority.ServerFiles("localhost")
	server := child(r.T, "file", addr, testfile.Temp(r, content), cert, key)
	r.check(server.Start())
	r.Cleanup(func() { _ = server.Wait() })
	pid := server.Process.Pid

	var size atomic.Int64
	download := func(client *http.Client) error {
		answer, err := process.Send(r.Context(), client, "GET", "https://"+addr, "", "Accept-Encoding: gzip")
		size.Add(int64(len(answer.Body)))
		return err
	}
	var clients []*http.Client
	for range *shopsFlag {
		client := newHTTPSClient(authority, "anyone")
		defer client.CloseIdleConnections()
		wait.Until(r, "a connection", func() error { return download(client) })
		clients = append(clients, client)
	}

	for range 2 {
		size.Store(0)
		before, start := r.cpu(pid), time.Now()
		var all errgroup.Group
		for _, client := range clients {
			all.Go(func() error { return download(client) })
		}
		r.check(all.Wait())
		r.add("the last download, s", time.Since(start).Seconds())
		r.add("a change: CPU, s", (r.cpu(pid)-before)/1000)
		r.add("a change: bodies, MB", float64(size.Load())/1e6)
	}
	r.add("peak memory, MB", r.peakResident(pid))
}
