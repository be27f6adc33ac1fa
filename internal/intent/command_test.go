package intent

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// examples returns commands of every kind and method, by the names of their golden
// files.
func examples() map[string]Command {
	at := time.Date(2026, 1, 2, 3, 4, 5, 678_000_000, time.UTC)
	cluster := &Object{
		Path: ClusterPath("acme", "a"), Metadata: Metadata{Name: "a", Labels: map[string]string{"env": "prod"}},
		Spec: &ClusterSpec{Authorities: []string{"mesh.example"}, Gateways: []Gateway{{Name: "ew", Role: EastWest, Addresses: []string{"192.0.2.1"}}}},
	}
	cluster.Normalize()
	resource := &Object{Path: lengthen("G/web/T/t/X/vs"), Metadata: Metadata{Name: "vs"}, Spec: &IstioResourceSpec{
		Clusters: ClusterChoice{Selector: &Selector{MatchLabels: map[string]string{"env": "prod"}}},
		Resource: KubernetesObject{APIVersion: "networking.istio.io/v1", Kind: "VirtualService", Metadata: KubernetesMetadata{Name: "vs"}, Spec: json.RawMessage(`{"hosts":["a"]}`)},
	}}
	part := &RestorePart{Restore: "0f1e", Number: 3, Last: true, Records: []Record{
		{Object: &StoredObject{Path: cluster.Path, Body: cluster}},
		{VIP: &StoredVIP{Host: "a.global", VIP: VIP{V4: netip.MustParseAddr("240.240.0.1"), V6: netip.MustParseAddr("2001:2::1")}}},
	}}
	settings := DefaultSettings()
	settings.VIPv4 = netip.MustParsePrefix("10.9.0.0/16")
	generator := &Object{Path: "/v2/dtc-controllers/limits", Metadata: Metadata{Name: "limits"}, Spec: &GeneratorSpec{Host: "limits.example", Port: 9443, Priority: 2}}
	result := &Object{Path: GeneratorResultPath(generator.Path, cluster.Path), Metadata: Metadata{Name: "a"}, Spec: &GeneratorResultSpec{
		Objects: []GeneratedObject{{Resource: resource.Spec.(*IstioResourceSpec).Resource, Intents: []Path{resource.Path}}},
	}}
	return map[string]Command{
		"generator": {Kind: Transact, At: at, Ops: []Op{{Method: Put, Path: generator.Path, Object: generator}, {Method: Put, Path: result.Path, Object: result}}},
		"relay": {Kind: Transact, At: at, Ops: []Op{
			{Method: Put, Path: RelayAuthorityPath, Object: &Object{Path: RelayAuthorityPath, Metadata: Metadata{Name: "relay-authority"}, Spec: &RelayAuthoritySpec{Certificate: "c", PrivateKey: "k"}}},
			NewSet().PutRelay(cluster.Path, RelaySpec{
				JoinTokens:            []JoinToken{{Hash: "0f1e", ExpiresAt: at, UsedAt: at, UsedBy: "2d3c"}},
				CertificatesValidFrom: at, DeletionsPermittedUntil: ThisRevision,
			}),
		}},
		"post":      {Kind: Transact, At: at, By: "ann", Ops: []Op{{Method: Create, Path: cluster.Path, Object: cluster}}},
		"put":       {Kind: Transact, At: at, ID: "key-1", Ops: []Op{{Method: Put, Path: resource.Path, Object: resource, IfMatch: []string{"7", "*"}}}},
		"delete":    {Kind: Transact, At: at, Ops: []Op{{Method: Delete, Path: lengthen("G/web"), Cascade: true}}},
		"mixed":     {Kind: Transact, At: at, Ops: []Op{{Method: Put, Path: cluster.Path, Object: cluster, IfNoneMatch: true}, {Method: Delete, Path: resource.Path, IfMatch: []string{"3"}}}},
		"configure": {Kind: Configure, At: at, Settings: &settings},
		"found":     {Kind: SetStoreID, At: at, StoreID: "0f1e2d3c4b5a69788796a5b4c3d2e1f0"},
		"upgrade":   {Kind: Upgrade, At: at, Format: 2},
		"restore":   {Kind: Restore, At: at, ID: "0f1e", Part: part},
		"acquire":   {Kind: Acquire, At: at, ID: "key-1", Lease: &Lease{Name: "deploy", Holder: "pod-1", Duration: "15s"}},
		"renew":     {Kind: Acquire, At: at, Lease: &Lease{Name: "deploy", Holder: "pod-1", Duration: "15s", Token: 7}},
		"release":   {Kind: Release, At: at, Lease: &Lease{Name: "deploy", Token: 7}},
		"rely":      {Kind: Transact, At: at, Lease: &Lease{Name: "deploy", Token: 7}, Ops: []Op{{Method: Delete, Path: lengthen("G/web")}}},
		"authorize": {Kind: Transact, At: at, By: "ann", Ops: []Op{{Method: Delete, Path: lengthen("G/web")}}, Authorization: &Authorization{
			Groups: []string{"ops"}, Required: []RoleRequirement{{Roles: []Role{Editor, Admin}, Project: "p"}, {Roles: []Role{Installer, Admin}, Cluster: "acme/a"}},
		}},
		"managed": {Kind: Transact, At: at, Ops: []Op{{Method: Put, Path: cluster.Path, Object: &Object{
			Path: cluster.Path, Spec: cluster.Spec,
			Metadata: Metadata{Name: "a", ManagedFields: []FieldManager{{Manager: "ci", Operation: "Apply", Fields: json.RawMessage(`{"f:spec":{}}`)}}},
		}}}},
		"state": {Kind: Transact, At: at, Ops: []Op{
			{Method: Put, Path: cluster.Path, Object: cluster, State: &ObjectState{CreatedAt: at, LastGateways: []Gateway{{Name: "ew", Role: EastWest, Addresses: []string{"192.0.2.2"}}}}},
			{Method: Put, Path: resource.Path, Object: resource, State: &ObjectState{
				Restrictions: []Path{"clients"}, VirtualAddresses: &VIP{V4: netip.MustParseAddr("240.240.0.1"), V6: netip.MustParseAddr("2001:2::1")},
			}},
		}},
		"emco": {Kind: Transact, At: at, Ops: []Op{
			{Method: Put, Path: "/v2/projects/p/logical-clouds/lc", Object: &Object{Path: "/v2/projects/p/logical-clouds/lc", Metadata: Metadata{Name: "lc"}, Spec: &LogicalCloudSpec{Namespace: "shop"}}},
			{Method: Put, Path: lengthen("G/web"), Object: &Object{Path: lengthen("G/web"), Metadata: Metadata{Name: "web"}, Spec: &GroupSpec{
				LogicalCloud: "lc", Placements: []Placement{{App: "cart", PlacementIntent: "placement/cart", Clusters: []ClusterRef{{ClusterProvider: "acme", ClusterLabel: "core"}}}},
			}}},
		}},
		"rollout": {Kind: Transact, At: at, Ops: []Op{{Method: Delete, Path: resource.Path}}, Rollout: &RolloutPlan{
			Strategy: waves.Strategy{Waves: []waves.Wave{{Percent: 10}}, Soak: "1m", Absent: waves.Absence{Policy: waves.Skip}, Metric: &waves.Metric{Query: "up", Min: new(0.0)}},
			Steps:    []waves.Step{{Wave: 1, Clusters: []string{"acme/a"}, Required: map[waves.Phase][]string{waves.Progressing: {"acme/a"}}}},
		}},
		"abort":   {Kind: ControlRollout, At: at, Control: &RolloutControl{Rollout: RolloutPath(7), Action: waves.Abort, Reason: "it fails", IfMatch: []string{"8"}}},
		"trace":   {Kind: Transact, At: at, Ops: []Op{{Method: Delete, Path: lengthen("G/web")}}, TraceParent: "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"},
		"confirm": {Kind: Acknowledge, At: at, Acknowledgments: []Acknowledgment{{Cluster: cluster.Path, Type: "Gateway", Version: "v1", Revision: 7, At: at}}},
		"report": {Kind: Acknowledge, At: at, Acknowledgments: []Acknowledgment{{
			Cluster: cluster.Path, Type: BundleType, Version: "9b74", Revision: 7, At: at,
			Failed: 2, Failures: []FailedObject{{Kind: "Secret", Namespace: "shop", Name: "tls", Message: "belongs to kubectl"}},
		}}},
		"relayreport": {Kind: Acknowledge, At: at, Acknowledgments: []Acknowledgment{{
			Cluster: cluster.Path, Type: RelayType, Revision: 7, At: at,
			Relay: &RelayReport{
				Version: "1.4.0", Istiods: []Istiod{{Name: "10.0.0.7:15014", Version: "1.29.6", Proxies: 9, SyncedProxies: 8}}, Objects: 40, Used: 39,
				Unused: []UnusedObject{{FailedObject{Kind: "Gateway", Namespace: "shop", Name: "web", Message: "istiod has another one"}, Shadowed}}, HeldBack: "too many deletions",
			},
		}}},
	}
}

// TestCommandGolden compares the encoding of commands in each format with
// golden files, because one release must be able to read what another one
// wrote.
func TestCommandGolden(t *testing.T) {
	for f := firstFormat; f <= NewestFormat; f++ {
		for name, c := range examples() {
			t.Run(fmt.Sprint(f, "/", name), func(t *testing.T) { checkEncoding(t, name, c, f) })
		}
	}
}

func checkEncoding(t *testing.T, name string, c Command, f Format) {
	entry, err := c.Encode(f)
	if errors.As(err, new(*Error)) || err == nil && Format(entry[0]) != f {
		return // the format does not have this command
	}
	if err != nil {
		t.Fatal(err)
	}
	if f == firstFormat {
		golden(t, "testdata/command/1/"+name+".json", fmt.Sprintf("%d %s\n", entry[0], entry[1:]))
	} else {
		golden(t, fmt.Sprintf("testdata/command/%d/%s.hex", f, name), hex.Dump(entry))
	}
	got, err := DecodeCommand(entry, NewestFormat)
	if err != nil {
		t.Fatal(err)
	}
	want, _ := c.forFormat(f)
	if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(Command{}, "Digest"), cmpopts.EquateComparable(netip.Prefix{}, netip.Addr{})); diff != "" {
		t.Errorf("decoded (-want +got):\n%s", diff)
	}
	if (got.Digest != "") != (c.ID != "") {
		t.Errorf("ID %q with digest %q", c.ID, got.Digest)
	}
	again, err := got.Encode(f)
	if err != nil || !bytes.Equal(entry, again) {
		t.Errorf("the command encodes as\n%q\nand after decoding (error %v) as\n%q", entry, err, again)
	}
}

func TestDecodeCommandRefuses(t *testing.T) {
	for entry, unknown := range map[string]bool{
		"":                            true,
		"\x00{}":                      true,
		"\x7f{\"kind\":\"transact\"}": true,
		"\x01{\"kind\":\"reboot\",\"force\":true}": false,
		"\x01": false,
		"\x01{\"kind\":\"transact\",\"priority\":1}":                                                   false,
		"\x01{\"kind\":\"transact\",\"ops\":[{\"method\":\"DELETE\",\"path\":\"/x\",\"force\":true}]}": false,
		"\x01{\"kind\":\"transact\",\"ops\":[{\"method\":\"PUT\",\"path\":\"/x\",\"object\":{}}]}":     false,
		"\x01{\"kind\":\"transact\"} {}":                                                               false,
		"\x01{\"kind\":\"transact\",\"ops\":[{\"method\":\"PUT\",\"path\":\"/v2/cluster-providers/a/clusters/b\",\"object\":{\"spec\":{\"color\":\"red\"}}}]}": false,
	} {
		c, err := DecodeCommand([]byte(entry), NewestFormat)
		if err == nil || errors.Is(err, ErrUnknownCommand) != unknown {
			t.Errorf("%q: %+v, %v", entry, c, err)
		}
		if !unknown && json.Valid([]byte(entry[1:])) {
			if c, err := DecodeCommand(append([]byte{2}, inCBOR(t, entry[1:])...), NewestFormat); err == nil {
				t.Errorf("%q in CBOR: %+v", entry, c)
			}
		}
	}
	if next, _, err := NewSet().Apply(Command{Kind: "reboot"}); next == nil || !errors.Is(err, ErrUnknownCommand) {
		t.Errorf("apply of an unknown kind: %v", err)
	}
}

// TestApplyRefusesMalformed applies commands that no decoder returns, but that
// other code in the process could make.
func TestApplyRefusesMalformed(t *testing.T) {
	p := ClusterPath("acme", "a")
	o := &Object{Path: p, Metadata: Metadata{Name: "a"}, Spec: &ClusterSpec{}}
	confirmation := func(c Acknowledgment) Command {
		return Command{Kind: Acknowledge, Acknowledgments: []Acknowledgment{c}}
	}
	for name, c := range map[string]Command{
		"too many":         {Kind: Transact, Ops: slices.Repeat([]Op{{Method: Put, Path: p, Object: o}}, MaxOps+1)},
		"no path":          {Kind: Transact, Ops: []Op{{Method: Put, Object: o}}},
		"alias path":       {Kind: Transact, Ops: []Op{{Method: Delete, Path: testGroup + "web/traffic-group-intent/t"}}},
		"no method":        {Kind: Transact, Ops: []Op{{Path: p, Object: o}}},
		"no object":        {Kind: Transact, Ops: []Op{{Method: Put, Path: p}}},
		"no spec":          {Kind: Transact, Ops: []Op{{Method: Put, Path: p, Object: &Object{}}}},
		"nil spec":         {Kind: Transact, Ops: []Op{{Method: Put, Path: p, Object: &Object{Spec: (*ClusterSpec)(nil)}}}},
		"another's spec":   {Kind: Transact, Ops: []Op{{Method: Put, Path: p, Object: &Object{Spec: &GroupSpec{}}}}},
		"long ID":          {Kind: Transact, ID: strings.Repeat("x", MaxIdempotencyKeyBytes+1)},
		"no settings":      {Kind: Configure},
		"no store ID":      {Kind: SetStoreID},
		"no part":          {Kind: Restore},
		"no header":        {Kind: Restore, Part: &RestorePart{Restore: "r", Records: []Record{{VIP: &StoredVIP{}}}}},
		"confirm no type":  confirmation(Acknowledgment{Cluster: p}),
		"confirm long":     confirmation(Acknowledgment{Cluster: p, Type: strings.Repeat("x", 201)}),
		"confirm long ver": confirmation(Acknowledgment{Cluster: p, Type: "x", Version: strings.Repeat("x", 201)}),
	} {
		s := NewSet()
		next, r, err := s.Apply(c)
		e, ok := err.(*Error)
		if next != s || !ok || e.Kind != Malformed || e.Detail == "" {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
	most := Command{Kind: Transact, ID: strings.Repeat("x", MaxIdempotencyKeyBytes), Ops: slices.Repeat([]Op{{Method: Put, Path: p, Object: o}}, MaxOps)}
	if next, _, err := NewSet().Apply(most); err != nil || next.Len(KindCluster) != 1 {
		t.Errorf("the largest command: %v", err)
	}
}

// TestIdempotencyKeysAreLimited uses more idempotency keys than the store remembers,
// and restarts it in between.
func TestIdempotencyKeysAreLimited(t *testing.T) {
	s := NewSet()
	p := ClusterPath("acme", "a")
	put := func(i int) Result {
		t.Helper()
		next, r, err := s.Apply(Command{Kind: Transact, ID: fmt.Sprint("key-", i), Ops: []Op{{
			Method: Put, Path: p, Object: &Object{Path: p, Metadata: Metadata{Name: "a"}, Spec: &ClusterSpec{Network: fmt.Sprint("n", i)}},
		}}})
		if err != nil {
			t.Fatal(err)
		}
		s = next
		return r
	}
	for i := range MaxIdempotencyKeys + 5 {
		put(i)
		if i == MaxIdempotencyKeys/2 || i == MaxIdempotencyKeys {
			s = restore(t, s)
		}
	}
	checkInvariants(t, s)
	if r := put(5); !r.Repeated || r.Revision != 6 {
		t.Errorf("the oldest remembered key: %+v", r)
	}
	if r := put(4); r.Repeated || r.Revision != MaxIdempotencyKeys+6 {
		t.Errorf("a key that was dropped: %+v", r)
	}
	if r := put(5); r.Repeated {
		t.Errorf("a key that was dropped after the restart: %+v", r)
	}
}

func TestKeyValues(t *testing.T) {
	stored := &ClusterSpec{Authorities: []string{"MESH.example"}, Gateways: []Gateway{{Name: "gw", Role: Ingress, Ports: &GatewayPorts{HTTP: 8080}}}}
	before, _ := json.Marshal(stored)
	got, err := stored.WithKeyValues(map[string]string{
		"istioIngressGatewayAddress": "192.0.2.1", "istioIngressGatewayPort": "32001", "istioIngressGatewayInternalPort": "15443",
		"istioIngressGatewayHttpPort": "80", "istioIngressGatewayHttpsPort": "8443",
	})
	if err != nil {
		t.Fatal(err)
	}
	want := []Gateway{
		{
			Name: "gw", Role: Ingress, Namespace: "istio-system", Selector: map[string]string{"istio": "gw"},
			Addresses: []string{"192.0.2.1"}, Ports: &GatewayPorts{TLS: 15443, HTTP: 80, HTTPS: 8443},
		},
		{
			Name: "eastwestgateway", Role: EastWest, Namespace: "istio-system", Selector: map[string]string{"istio": "ingressgateway"},
			Addresses: []string{"192.0.2.1"}, Ports: &GatewayPorts{TLS: 32001, HTTP: 80, HTTPS: 443},
		},
	}
	if diff := cmp.Diff(want, got.Gateways); diff != "" {
		t.Errorf("gateways (-want +got):\n%s", diff)
	}
	if after, _ := json.Marshal(stored); !bytes.Equal(before, after) {
		t.Errorf("the stored record changed:\n%s\n%s", before, after)
	}
	_, err = stored.WithKeyValues(map[string]string{"color": "red", "istioIngressGatewayAddress": "a b", "istioIngressGatewayPort": "0x1", "istioIngressGatewayHttpPort": "0"})
	wantErr := []field.Violation{
		{Field: "/color", Message: "is not a key that Meshwright supports: it supports istioIngressGatewayAddress, istioIngressGatewayHttpPort, istioIngressGatewayHttpsPort, istioIngressGatewayInternalPort, istioIngressGatewayPort"},
		{Field: "/istioIngressGatewayAddress", Message: `"a b" is neither an IP address nor a host name`},
		{Field: "/istioIngressGatewayHttpPort", Message: "must be from 1 to 65535, is 0"},
		{Field: "/istioIngressGatewayPort", Message: `"0x1" is not a port number`},
	}
	var e *Error
	if !errors.As(err, &e) {
		t.Fatal(err)
	}
	if diff := cmp.Diff(wantErr, e.Violations); diff != "" {
		t.Errorf("violations (-want +got):\n%s", diff)
	}
}
