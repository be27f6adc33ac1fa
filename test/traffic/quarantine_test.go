package traffic

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// A directCall goes straight to a port of a pod, with a certificate of the caller's choice.
type directCall struct {
	name        string
	certificate tls.Certificate
	port, want  int
}

func expectDirectCalls(t *testing.T, pod *mesh.Pod, calls []directCall) {
	t.Helper()
	awaitRarely(t, "each certificate to get its status", func() (err error) {
		for _, call := range calls {
			client := pod.Cluster.Client()
			client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{
				Certificates: []tls.Certificate{call.certificate}, InsecureSkipVerify: true, // The pod's certificate has no host name.
			}
			if got := mesh.Call(client, "GET", fmt.Sprintf("https://%s:%d/", pod.IP, call.port)); got.Status != call.want {
				err = errors.Join(err, fmt.Errorf("%s got %v, want %d", call.name, got, call.want))
			}
		}
		return err
	})
}

// TestStolenCluster quarantines a shop, and then revokes its CA. In between, the thief calls the data center with
// certificates from that CA. docs/reference/security.md has the results as a table.
func TestStolenCluster(t *testing.T) {
	t.Parallel()
	// The catalog's pods have a service on each port. Each restricts its callers in another way.
	const pattern, exact, byNamespace, open = 8080, 8081, 8082, 8083
	service := func(name string, port int, fields string) string {
		return serviceDoc(name, "catalog", fmt.Sprintf("port: %d, protocol: HTTP, %s", port, fields))
	}
	c := startChain(t, "{app: office, clusters: [{clusterProvider: edge, cluster: shop-1}]},", chainShopDoc(3)+
		service("exact", exact, "exactPrincipals: true")+clientDoc("exact", "till")+service("open", open, "authorization: open")+
		service("by-namespace", byNamespace, "")+intentDoc(servicePath("by-namespace")+"/clients/office", "app: office, appLabel: app=office, namespaces: [office], cidrs: []"))
	for name, port := range map[string]int{"exact": exact, "by-namespace": byNamespace, "open": open} {
		addServiceOf(t, c.center, name, "catalog", servicePort("http", port, port))
		c.catalog.Serve(t, c.catalog.Listen(t, port))
	}
	c.RunCA(t, "add", "shop-1", "shop-1.shops.example")
	const till = "/ns/${NS}/sa/till"
	const own, neighbor = "URI:spiffe://shop-z.shops.example" + till, "spiffe://shop-1.shops.example" + till
	honest, stolen := c.SiteCertificate(t, "shop-1", "URI:"+neighbor), c.SiteCertificate(t, "shop-z", own)
	forge := func(names string) tls.Certificate { return c.SiteCertificate(t, "shop-z", names) }
	inPath := forge("URI:spiffe://shop-z.shops.example/x.shops.example" + till)
	anyAccount := forge(own + ",DNS:spiffe://shop-1.shops.example/ns/office/sa/x.istio-system.svc")
	expectDirectCalls(t, c.catalog, []directCall{{"the shop, by the pattern", stolen, pattern, 200}, {"the shop, by its name", stolen, exact, 200}})

	if out := c.Hub.Run(t, "", "cluster", "quarantine", "edge/shop-z"); !strings.Contains(out, "edge/shop-z is quarantined") {
		t.Fatalf("the command printed %s", out)
	}
	// The shop still has its route, so the answer is that of the data center's policy.
	expectCases(t, []callCase{{c.till, "GET " + chainCatalogURL, 403}})
	expectDirectCalls(t, c.catalog, []directCall{
		{"another shop, by the pattern", honest, pattern, 200},
		{"another shop, by its name", honest, exact, 200},
		{"its own identity, at the pattern", stolen, pattern, 403},
		{"its own identity, at the list", stolen, exact, 403},
		{"its own identity, at an open service", stolen, open, 200},

		{"another shop's identity", forge("URI:" + neighbor), exact, mesh.NoAnswer},
		{"another shop's identity beside its own", forge(own + ",URI:" + neighbor), exact, mesh.NoAnswer},
		{"another shop's identity as a DNS name", forge(own + ",DNS:" + neighbor), exact, mesh.NoAnswer},
		{"a suffix in the path, at the list", inPath, exact, 403},

		// Name constraints don't hold against the wildcards in principals.
		{"a suffix in the path, at the pattern", inPath, pattern, 200},
		{"any account as a DNS name", anyAccount, byNamespace, 200},
	})

	c.Hub.Run(t, "", "cluster", "release", "edge/shop-z")
	expectCases(t, []callCase{{c.till, "GET " + chainCatalogURL, 200}})

	// The policies admit the shop again, so only the revocation list refuses it from here on.
	c.RunCA(t, "revoke", "shop-z")
	c.center.InstallCRL(t)
	c.catalog.Delete(t)
	catalog := c.center.Pod(t, mesh.PodConfig{App: "catalog", Ports: []int{pattern, byNamespace, open}})
	c.RunCA(t, "add", "shop-2", "shop-2.shops.example")
	newcomer := c.SiteCertificate(t, "shop-2", "URI:spiffe://shop-2.shops.example"+till)
	expectDirectCalls(t, catalog, []directCall{
		{"another shop", honest, pattern, 200},
		{"its own identity", stolen, pattern, mesh.NoAnswer},
		{"its own identity, at an open service", stolen, open, mesh.NoAnswer},
		{"a suffix in the path", inPath, pattern, mesh.NoAnswer},
		{"any account as a DNS name", anyAccount, byNamespace, mesh.NoAnswer},
		{"a shop whose list the pod lacks", newcomer, pattern, mesh.NoAnswer},
	})

	// A pod that has started with lists gets new ones without a restart.
	c.RunCA(t, "revoke", "shop-1")
	c.center.InstallCRL(t)
	expectDirectCalls(t, catalog, []directCall{{"the new shop", newcomer, pattern, 200}, {"the second stolen shop", honest, pattern, mesh.NoAnswer}})
}
