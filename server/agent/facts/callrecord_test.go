package facts

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
)

var (
	webPods, dbPods, gatewayPods = intent.Pods{Namespace: "shop", Selector: "app=web"}, intent.Pods{Namespace: "shop", Selector: "app=db"}, intent.Pods{Namespace: "istio-system", Selector: "istio=gateway"}

	knownAddresses = endpoints{
		netip.MustParseAddr("10.0.0.1"): {pods: webPods}, netip.MustParseAddr("fd00::1"): {pods: webPods}, netip.MustParseAddr("10.0.0.2"): {pods: dbPods},
		netip.MustParseAddr("10.0.0.3"): {pods: gatewayPods, isGateway: true}, netip.MustParseAddr("10.0.0.4"): {}, netip.MustParseAddr("10.0.0.5"): {pods: webPods},
	}
)

// parseRecord parses attributes of the form KEY=VALUE, separated by spaces.
func parseRecord(text string) callRecord {
	r := callRecord{}
	for _, attribute := range strings.Fields(text) {
		key, value, _ := strings.Cut(attribute, "=")
		r[key] = value
	}
	return r
}

func TestCallKey(t *testing.T) {
	const incoming, toDB = "dst=10.0.0.1:8080 caller=spiffe://a.example/ns/shop/sa/till ", "dst=10.96.0.9:80 cluster=outbound|80|v1|db.shop.svc.cluster.local "
	till, db := intent.Account{Namespace: "shop", Name: "till"}, "db.shop.svc.cluster.local"
	for record, want := range map[string]intent.FailedCallKey{
		incoming + "details=rbac_access_denied_matched_policy[none] method=GET path=/items/7": {IsIncoming: true, Reason: "Denied", Caller: till, Port: 8080, Method: "GET", Path: "/items/*"},
		incoming + "audit=denied method=SECRET path=/":                                        {IsIncoming: true, Reason: "Audited", Caller: till, Port: 8080},
		incoming + "details=jwt_authn_access_denied{Jwt_is_expired}":                          {IsIncoming: true, Reason: "InvalidToken", Caller: till, Port: 8080},
		incoming + "audit=denied flags=UF":                                                    {IsIncoming: true, Reason: "NoConnection", Caller: till, Port: 8080},
		"dst=10.0.0.1:8080 src=10.0.0.2 flags=NR handshake=TLS_error|":                        {IsIncoming: true, Reason: "Plaintext", Peer: dbPods, Port: 8080},
		"dst=[fd00::1]:8080 src=10.0.0.4 flags=NR":                                            {IsIncoming: true, Reason: "Plaintext", IsPeerNode: true, Port: 8080},
		"dst=10.0.0.1:8080 src=192.0.2.1 handshake=TLS_error caller=someone":                  {IsIncoming: true, Reason: "Handshake", Port: 8080},

		toDB + "flags=UH": {Reason: "NoEndpoint", Host: db, Port: 80},
		toDB + "flags=URX,UF failure=TLS_error:|33554536:system_library:Connection_reset":       {Reason: "NoConnection", Host: db, Port: 80},
		toDB + "flags=UF failure=TLS_error:|268435581:SSL_routines:CERTIFICATE_VERIFY_FAILED":   {Reason: "Handshake", Host: db, Port: 80},
		"dst=10.96.0.9:80 flags=NR details=route_not_found host=DB.shop:80":                     {Reason: "NoRoute", Host: "db.shop", Port: 80},
		"dst=10.0.0.5:9095 flags=UC cluster=PassthroughCluster host=10.0.0.5:9095":              {Reason: "Reset", Peer: webPods, Port: 9095},
		"dst=192.0.2.1:80 cluster=BlackHoleCluster details=direct_response host=secret.example": {Reason: "Other", Address: "192.0.2.1", Port: 80},
	} {
		want.Reporter = webPods
		got, _ := parseRecord(record).key(netip.MustParseAddr("10.0.0.1"), knownAddresses)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", record, diff)
		}
	}

	got, _ := parseRecord("dst=10.0.0.3:15443 flags=UH cluster=outbound_.80_.remote_."+db).key(netip.MustParseAddr("10.0.0.3"), knownAddresses)
	if diff := cmp.Diff(intent.FailedCallKey{Reporter: gatewayPods, Reason: "NoEndpoint", Host: db, Port: 80}, got); diff != "" {
		t.Errorf("a gateway's record (-want +got):\n%s", diff)
	}

	for handshake, mayBeDropped := range map[string]bool{"Secret_is_not_supplied_by_SDS": false, "NO_SHARED_CIPHER": true} {
		got, _ := parseRecord("dst=10.0.0.3:443 sni=shop.example handshake="+handshake).key(netip.MustParseAddr("10.0.0.3"), knownAddresses)
		if got.Host != "shop.example" || isUnsolicited(got) != mayBeDropped {
			t.Errorf("%s: the key is %+v", handshake, got)
		}
	}
}

func TestGeneralizePath(t *testing.T) {
	for path, want := range map[string]string{
		"": "/", "/": "/", "/items/": "/items/", "/v2/items": "/v2/items", "/v2/items/7": "/v2/items/*", "/shop.v1alpha1.Catalog/GetItem": "/shop.v1alpha1.Catalog/GetItem",
		"/users/ann@example.com": "/users/*", "/3f2a-77/x": "/*/x", "/a/" + strings.Repeat("z", 41): "/a/*", "/a/\x1b[2J": "/a/*",
	} {
		if got := generalizePath(path); got != want {
			t.Errorf("%q becomes %q, want %q", path, got, want)
		}
	}
}

// FuzzCallRecord checks that the hub stores the key of any record unchanged.
func FuzzCallRecord(f *testing.F) {
	f.Add("dst=10.0.0.1:8080 caller=spiffe://a.example/ns/shop/sa/till method=GET path=/a/b/c flags=NR")
	f.Add("cluster=outbound|80||db.shop.svc.cluster.local; details=route_not_found host=\x00")
	f.Fuzz(func(t *testing.T, record string) {
		k, trustDomain := parseRecord(record).key(netip.MustParseAddr("10.0.0.1"), knownAddresses)
		want := &intent.ClusterFacts{FailedCalls: []intent.FailedCallFacts{{FailedCallKey: k, TrustDomain: trustDomain}}}
		text, _ := intent.CBOREncoding.Marshal(want)
		if got, err := intent.DecodeClusterFacts(text); err != nil || len(text) > 1500 || !cmp.Equal(want, got) {
			t.Errorf("%+v is stored as %+v: %v", want, got, err)
		}
	})
}
