package traffic

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestLoadBalancing runs two pods, with one service for each load balancing policy.
func TestLoadBalancing(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	ports := []int{8000, 8001, 8002, 8003, 8004, 8005, 8006, 8007, 8008, 8009}
	one, two := a.Pod(t, mesh.PodConfig{App: "cart", Ports: ports}), a.Pod(t, mesh.PodConfig{App: "cart", Ports: ports})
	web := a.Pod(t, mesh.PodConfig{App: "web"})
	intents := groupDoc("", "cart a", "web a")
	for i, s := range [][2]string{
		{"turns", "type: ROUND_ROBIN"},
		{"least", "type: LEAST_REQUEST"},
		{"random", "type: RANDOM"},
		{"warm", "type: ROUND_ROBIN, warmup: 20s"},
		{"cookie", "consistentHash: {httpCookie: {name: pod, path: /cart, ttl: 60s}}"},
		{"query", "consistentHash: {httpQueryParameter: user}"},
		{"source", "consistentHash: {useSourceIp: true}"},
		{"ring", "consistentHash: {httpQueryParameter: user, minimumRingSize: 64}"},
	} {
		addServiceOf(t, a, s[0], "cart", servicePort("http", 80, ports[i]))
		intents += serviceDoc(s[0], "cart", fmt.Sprintf("port: 80, targetPort: %d, protocol: HTTP, trafficPolicy: {loadBalancing: {%s}}", ports[i], s[1])) + clientDoc(s[0], "web")
	}
	addServiceOf(t, a, "direct", "cart", servicePort("http", 8008, 8008))
	addServiceOf(t, a, "balanced", "cart", servicePort("http", 8009, 8009))
	intents += serviceDoc("direct", "cart", "port: 8008, targetPort: 8008, protocol: HTTP, trafficPolicy: {loadBalancing: {type: PASSTHROUGH}, circuitBreaking: {maxRequestsPerConnection: 1}}") + clientDoc("direct", "web") +
		serviceDoc("balanced", "cart", "port: 8009, targetPort: 8009, protocol: HTTP") + clientDoc("balanced", "web")
	m.Apply(t, intents)

	// count repeats a call, and returns the number of answers from each pod.
	count := func(times int, call string) (fromOne, fromTwo int) {
		got := map[string]int{}
		for range times {
			got[makeCall(t, web, call).Echo.Server]++
		}
		return got[one.Name], got[two.Name]
	}
	staysWithOnePod := func(call string) error {
		if x, y := count(12, call); max(x, y) != 12 {
			return fmt.Errorf("of 12 times %q, the pods answer %d and %d", call, x, y)
		}
		return nil
	}
	for _, domain := range bothNames {
		// Without its cookie or parameter, a call goes to any pod.
		for _, service := range []string{"turns", "least", "random", "cookie", "query", "ring"} {
			awaitServers(t, callsFrom(t, web.Host, "http://"+service+domain), one, two)
		}
		awaitRarely(t, "the pods to take turns", func() error {
			if x, y := count(40, "GET http://turns"+domain); x != 20 || y != 20 {
				return fmt.Errorf("they answer %d and %d calls", x, y)
			}
			return nil
		})
		for _, call := range []string{"query" + domain + "?user=ann", "ring" + domain + "?user=ann", "source" + domain} {
			mesh.Await(t, "calls to keep to one pod", func() error { return staysWithOnePod("GET http://" + call) })
		}
		mesh.Await(t, "the proxy's cookie to keep calls to one pod", func() error {
			header := makeCall(t, web, "GET http://cookie"+domain+"/cart").Header.Get("Set-Cookie")
			if cookie, err := http.ParseSetCookie(header); err != nil || cookie.Name != "pod" || cookie.Path != "/cart" || cookie.MaxAge != 60 {
				return fmt.Errorf("the cookie is %q", header)
			}
			value, _, _ := strings.Cut(header, ";")
			return staysWithOnePod("GET http://cookie" + domain + "/cart\nCookie: " + value)
		})
	}

	// With PASSTHROUGH, a call goes to the address that the app dialed. Without PASSTHROUGH, only the Host
	// header matters. With PASSTHROUGH the global name leads to the ClusterIP, which balances connections
	// instead of requests.
	awaitServers(t, callsFrom(t, web.Host, "http://direct.${NS}.mesh.internal:8008"), one, two)
	mesh.Await(t, "calls to the address of one pod", func() error {
		if _, y := count(20, "GET http://"+two.IP+":8008\nHost: direct.${NS}.svc.cluster.local:8008"); y != 20 {
			return fmt.Errorf("with PASSTHROUGH it answers %d of 20", y)
		}
		if x, _ := count(20, "GET http://"+two.IP+":8009\nHost: balanced.${NS}.svc.cluster.local:8009"); x == 0 {
			return errors.New("without PASSTHROUGH the other pod answers none")
		}
		return nil
	})

	const warm = "http://warm.${NS}.mesh.internal"
	awaitRarely(t, "a pod that has just become ready to get few calls", func() error {
		two.SetReady(t, false)
		awaitServers(t, callsFrom(t, web.Host, warm), one)
		two.SetReady(t, true)
		awaitServers(t, callsFrom(t, web.Host, "http://turns.${NS}.mesh.internal"), one, two)
		if old, young := count(60, "GET "+warm); young == 0 || old < 2*young {
			return fmt.Errorf("it gets %d, and the older pod %d", young, old)
		}
		return nil
	})
}
