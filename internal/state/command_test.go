package state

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

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// examples returns commands of every kind and method, by the names of their golden
// files.
func examples() map[string]Command {
	at := time.Date(2026, 1, 2, 3, 4, 5, 678_000_000, time.UTC)
	cluster := &intent.Object{
		Path: intent.ClusterPath("acme", "a"), Metadata: intent.Metadata{Name: "a", Labels: map[string]string{"env": "prod"}},
		Spec: &intent.ClusterSpec{Authorities: []string{"mesh.example"}, Gateways: []intent.Gateway{{Name: "ew", Role: intent.EastWest, Addresses: []string{"192.0.2.1"}}}},
	}
	cluster.Normalize()
	resource := &intent.Object{Path: lengthen("G/web/T/t/X/vs"), Metadata: intent.Metadata{Name: "vs"}, Spec: &intent.IstioResourceSpec{
		Clusters: intent.ClusterChoice{Selector: &intent.Selector{MatchLabels: map[string]string{"env": "prod"}}},
		Resource: intent.KubernetesObject{APIVersion: "networking.istio.io/v1", Kind: "VirtualService", Metadata: intent.KubernetesMetadata{Name: "vs"}, Spec: json.RawMessage(`{"hosts":["a"]}`)},
	}}
	part := &RestorePart{Restore: "0f1e", Number: 3, Last: true, Records: []Record{
		{Object: &StoredObject{Path: cluster.Path, Body: cluster}},
		{VIP: &StoredVIP{Host: "a.mesh.internal", VIP: intent.VIP{V4: netip.MustParseAddr("240.241.0.1"), V6: netip.MustParseAddr("fd6d:6573:6877::1")}}},
	}}
	settings := intent.DefaultSettings()
	settings.VIPv4 = netip.MustParsePrefix("10.9.0.0/16")
	generator := &intent.Object{Path: "/v2/generators/limits", Metadata: intent.Metadata{Name: "limits"}, Spec: &intent.GeneratorSpec{Host: "limits.example", Port: 9443, Priority: 2}}
	result := &intent.Object{Path: intent.GeneratorResultPath(generator.Path, cluster.Path), Metadata: intent.Metadata{Name: "a"}, Spec: &intent.GeneratorResultSpec{
		Objects: []intent.GeneratedObject{{Resource: resource.Spec.(*intent.IstioResourceSpec).Resource, Intents: []intent.Path{resource.Path}}},
	}}
	return map[string]Command{
		"generator": {Kind: Transact, At: at, Ops: []intent.Op{{Method: intent.Put, Path: generator.Path, Object: generator}, {Method: intent.Put, Path: result.Path, Object: result}}},
		"agent": {Kind: Transact, At: at, Ops: []intent.Op{
			{Method: intent.Put, Path: intent.AgentAuthorityPath, Object: &intent.Object{Path: intent.AgentAuthorityPath, Metadata: intent.Metadata{Name: "agent-authority"}, Spec: &intent.AgentAuthoritySpec{Certificate: "c", PrivateKey: "k"}}},
			NewSet().PutAgent(cluster.Path, intent.AgentSpec{
				JoinTokens:            []intent.JoinToken{{Hash: "0f1e", ExpiresAt: at, UsedAt: at, UsedBy: "2d3c"}},
				CertificatesValidFrom: at, Accepted: intent.Acceptance{Timeline: "0f1e", At: at},
			}),
		}},
		"post":       {Kind: Transact, At: at, By: "ann", Ops: []intent.Op{{Method: intent.Create, Path: cluster.Path, Object: cluster}}},
		"put":        {Kind: Transact, At: at, ID: "key-1", Ops: []intent.Op{{Method: intent.Put, Path: resource.Path, Object: resource, IfMatch: []string{"7", "*"}}}},
		"delete":     {Kind: Transact, At: at, Ops: []intent.Op{{Method: intent.Delete, Path: lengthen("G/web"), Cascade: true}}},
		"mixed":      {Kind: Transact, At: at, Ops: []intent.Op{{Method: intent.Put, Path: cluster.Path, Object: cluster, IfNoneMatch: true}, {Method: intent.Delete, Path: resource.Path, IfMatch: []string{"3"}}}},
		"configure":  {Kind: Configure, At: at, Settings: &settings},
		"found":      {Kind: SetStoreID, At: at, StoreID: "0f1e2d3c4b5a69788796a5b4c3d2e1f0"},
		"quarantine": {Kind: Quarantine, At: at, Quarantine: &QuarantineChange{Cluster: cluster.Path, IsRelease: true}},
		"upgrade":    {Kind: Upgrade, At: at, Format: NewestFormat},
		"restore":    {Kind: Restore, At: at, ID: "0f1e", Part: part},
		"acquire":    {Kind: Acquire, At: at, ID: "key-1", Lease: &intent.Lease{Name: "deploy", Holder: "pod-1", Duration: "15s"}},
		"renew":      {Kind: Acquire, At: at, Lease: &intent.Lease{Name: "deploy", Holder: "pod-1", Duration: "15s", Token: 7}},
		"release":    {Kind: Release, At: at, Lease: &intent.Lease{Name: "deploy", Token: 7}},
		"rely":       {Kind: Transact, At: at, Lease: &intent.Lease{Name: "deploy", Token: 7}, Ops: []intent.Op{{Method: intent.Delete, Path: lengthen("G/web")}}},
		"listing":    {Kind: Transact, At: at, Ops: []intent.Op{{Method: intent.Delete, Path: resource.Path, Prune: true}}, Listing: &Listing{Roots: []intent.Path{lengthen("G/web")}, Digest: "0f1e"}},
		"authorize": {Kind: Transact, At: at, By: "ann", Ops: []intent.Op{{Method: intent.Delete, Path: lengthen("G/web")}}, Authorization: &Authorization{
			Groups: []string{"ops"}, Required: []intent.RoleRequirement{{Roles: []intent.Role{intent.Editor, intent.Admin}, Project: "p"}, {Roles: []intent.Role{intent.Installer, intent.Admin}, Cluster: "acme/a"}},
		}},
		"state": {Kind: Transact, At: at, Ops: []intent.Op{
			{Method: intent.Put, Path: cluster.Path, Object: cluster, State: &intent.ObjectState{CreatedAt: at}},
			{Method: intent.Put, Path: resource.Path, Object: resource, State: &intent.ObjectState{
				VirtualAddresses: &intent.VIP{V4: netip.MustParseAddr("240.241.0.1"), V6: netip.MustParseAddr("fd6d:6573:6877::1")},
			}},
		}},
		"emco": {Kind: Transact, At: at, Ops: []intent.Op{
			{Method: intent.Put, Path: "/v2/projects/p/logical-clouds/lc", Object: &intent.Object{Path: "/v2/projects/p/logical-clouds/lc", Metadata: intent.Metadata{Name: "lc"}, Spec: &intent.LogicalCloudSpec{Namespace: "shop"}}},
			{Method: intent.Put, Path: lengthen("G/web"), Object: &intent.Object{Path: lengthen("G/web"), Metadata: intent.Metadata{Name: "web"}, Spec: &intent.GroupSpec{
				LogicalCloud: "lc", Placements: []intent.Placement{{App: "cart", PlacementIntent: "placement/cart", Clusters: []intent.ClusterRef{{ClusterProvider: "acme", ClusterLabel: "core"}}}},
			}}},
		}},
		"rollout": {Kind: Transact, At: at, Ops: []intent.Op{{Method: intent.Delete, Path: resource.Path}}, Rollout: &RolloutPlan{
			Strategy: waves.Strategy{Waves: []waves.Wave{{Percent: 10}}, Soak: "1m", Absent: waves.Absence{Policy: waves.Skip}, Metric: &waves.Metric{Query: "up", Min: new(0.0)}},
			Steps:    []waves.Step{{Wave: 1, Clusters: []string{"acme/a"}, Required: map[waves.Phase][]string{waves.Progressing: {"acme/a"}}}},
		}},
		"abort":   {Kind: ControlRollout, At: at, Control: &RolloutControl{Rollout: intent.RolloutPath(7), Action: waves.Abort, Reason: "it fails", IfMatch: []string{"8"}}},
		"trace":   {Kind: Transact, At: at, Ops: []intent.Op{{Method: intent.Delete, Path: lengthen("G/web")}}, TraceParent: "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"},
		"confirm": {Kind: Acknowledge, At: at, Acknowledgments: []intent.Acknowledgment{{Cluster: cluster.Path, Type: "Gateway", Version: "v1", Revision: 7, At: at}}},
		"report": {Kind: Acknowledge, At: at, Acknowledgments: []intent.Acknowledgment{{
			Cluster: cluster.Path, Type: intent.BundleType, Version: "9b74", Revision: 7, At: at,
			Failed: 2, Failures: []intent.FailedObject{{Kind: "Secret", Namespace: "shop", Name: "tls", Message: "belongs to kubectl"}},
		}}},
		"agentreport": {Kind: Acknowledge, At: at, Acknowledgments: []intent.Acknowledgment{{
			Cluster: cluster.Path, Type: intent.AgentType, Revision: 7, At: at,
			Agent: &intent.AgentReport{
				Version: "1.4.0", Istiods: []intent.Istiod{{Name: "10.0.0.7:15014", Version: "1.29.6", Proxies: 9, SyncedProxies: 8}}, Objects: 40, Used: 39,
				Unused: []intent.UnusedObject{{FailedObject: intent.FailedObject{Kind: "Gateway", Namespace: "shop", Name: "web", Message: "istiod has another one"}, State: intent.Shadowed}}, HeldBack: "too many deletions",
			},
		}}},
	}
}

// TestCommandGolden compares the encoding of commands in each format with
// golden files, because one release must be able to read the log of another one.
func TestCommandGolden(t *testing.T) {
	for f := OldestFormat; f <= NewestFormat; f++ {
		for name, c := range examples() {
			t.Run(fmt.Sprint(f, "/", name), func(t *testing.T) { checkEncoding(t, name, c, f) })
		}
	}
}

func checkEncoding(t *testing.T, name string, c Command, f intent.Format) {
	entry, err := c.Encode(f)
	if errors.As(err, new(*intent.Error)) || err == nil && intent.Format(entry[0]) != f {
		return // the format does not have this command
	}
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, fmt.Sprintf("testdata/command/%d/%s.hex", f, name), hex.Dump(entry))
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

func entryOf(f intent.Format, data []byte) []byte { return append([]byte{byte(f)}, data...) }

func TestDecodeCommandRefuses(t *testing.T) {
	transact := inCBOR(t, `{"kind":"transact"}`)
	for _, entry := range [][]byte{nil, entryOf(0, transact), entryOf(OldestFormat-1, transact), entryOf(NewestFormat+1, transact)} {
		if c, err := DecodeCommand(entry, NewestFormat); !errors.Is(err, ErrUnknownCommand) {
			t.Errorf("%q: %+v, %v", entry, c, err)
		}
	}
	for _, data := range [][]byte{
		nil,
		slices.Concat(transact, transact),
		inCBOR(t, `{"kind":"reboot","force":true}`),
		inCBOR(t, `{"kind":"transact","priority":1}`),
		inCBOR(t, `{"kind":"transact","ops":[{"method":"DELETE","path":"/x","force":true}]}`),
		inCBOR(t, `{"kind":"transact","ops":[{"method":"PUT","path":"/x","object":{}}]}`),
		inCBOR(t, `{"kind":"transact","ops":[{"method":"PUT","path":"/v2/cluster-providers/a/clusters/b","object":{"spec":{"color":"red"}}}]}`),
	} {
		if c, err := DecodeCommand(entryOf(NewestFormat, data), NewestFormat); err == nil || errors.Is(err, ErrUnknownCommand) {
			t.Errorf("%q: %+v, %v", data, c, err)
		}
	}
	if next, _, err := NewSet().Apply(Command{Kind: "reboot"}); next == nil || !errors.Is(err, ErrUnknownCommand) {
		t.Errorf("apply of an unknown kind: %v", err)
	}
}

// TestApplyRefusesMalformed applies commands that no decoder returns, but that
// other code in the process could make.
func TestApplyRefusesMalformed(t *testing.T) {
	p := intent.ClusterPath("acme", "a")
	o := &intent.Object{Path: p, Metadata: intent.Metadata{Name: "a"}, Spec: &intent.ClusterSpec{}}
	confirmation := func(c intent.Acknowledgment) Command {
		return Command{Kind: Acknowledge, Acknowledgments: []intent.Acknowledgment{c}}
	}
	for name, c := range map[string]Command{
		"too many":         {Kind: Transact, Ops: slices.Repeat([]intent.Op{{Method: intent.Put, Path: p, Object: o}}, intent.MaxOps+1)},
		"no path":          {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Object: o}}},
		"alias path":       {Kind: Transact, Ops: []intent.Op{{Method: intent.Delete, Path: testGroup + "web/traffic-group-intent/t"}}},
		"no method":        {Kind: Transact, Ops: []intent.Op{{Path: p, Object: o}}},
		"no object":        {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p}}},
		"no spec":          {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p, Object: &intent.Object{}}}},
		"nil spec":         {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p, Object: &intent.Object{Spec: (*intent.ClusterSpec)(nil)}}}},
		"another's spec":   {Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p, Object: &intent.Object{Spec: &intent.GroupSpec{}}}}},
		"long ID":          {Kind: Transact, ID: strings.Repeat("x", MaxIdempotencyKeyBytes+1)},
		"no settings":      {Kind: Configure},
		"no store ID":      {Kind: SetStoreID},
		"no part":          {Kind: Restore},
		"no header":        {Kind: Restore, Part: &RestorePart{Restore: "r", Records: []Record{{VIP: &StoredVIP{}}}}},
		"confirm no type":  confirmation(intent.Acknowledgment{Cluster: p}),
		"confirm long":     confirmation(intent.Acknowledgment{Cluster: p, Type: strings.Repeat("x", 201)}),
		"confirm long ver": confirmation(intent.Acknowledgment{Cluster: p, Type: "x", Version: strings.Repeat("x", 201)}),
	} {
		s := NewSet()
		next, r, err := s.Apply(c)
		e, ok := err.(*intent.Error)
		if next != s || !ok || e.Kind != intent.Malformed || e.Detail == "" {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
	most := Command{Kind: Transact, ID: strings.Repeat("x", MaxIdempotencyKeyBytes), Ops: slices.Repeat([]intent.Op{{Method: intent.Put, Path: p, Object: o}}, intent.MaxOps)}
	if next, _, err := NewSet().Apply(most); err != nil || next.Len(intent.KindCluster) != 1 {
		t.Errorf("the largest command: %v", err)
	}
}

// TestWithLeaderTime checks whose clock determines the time of a command.
func TestWithLeaderTime(t *testing.T) {
	leader, early, late := time.Unix(100, 0), time.Unix(90, 0), time.Unix(110, 0)
	for _, c := range []struct {
		kind     CommandKind
		at, want time.Time
	}{{Transact, early, early}, {Transact, late, leader}, {Acquire, early, leader}, {Acquire, late, leader}} {
		if got := (Command{Kind: c.kind, At: c.at}).WithLeaderTime(leader).At; !got.Equal(c.want) {
			t.Errorf("%s of %s at %s: %s, want %s", c.kind, c.at, leader, got, c.want)
		}
	}
}

func FuzzDecodeCommand(f *testing.F) {
	for _, c := range examples() {
		entry, err := c.Encode(NewestFormat)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(entry)
	}
	f.Add(entryOf(NewestFormat, inCBOR(f, `{"kind":"transact","ops":[{"method":"PUT","path":"/v2/cluster-providers/a/clusters/b","object":null}]}`)))
	base := seededSet(f)
	f.Fuzz(func(t *testing.T, entry []byte) {
		c, err := DecodeCommand(entry, NewestFormat)
		if err != nil {
			return
		}
		next, r, refusal := base.Apply(c) // whatever the log holds, no node may panic
		if refusal != nil && next != base {
			t.Fatalf("a refused command returned another set: %v", refusal)
		}
		again, err := c.Encode(NewestFormat)
		if err != nil {
			t.Fatalf("a decoded command can't be encoded: %v", err)
		}
		other, otherResult, otherRefusal := base.Apply(decodeCommand(t, again))
		if diff := cmp.Diff(outcome(r, refusal), outcome(otherResult, otherRefusal)); diff != "" {
			t.Fatalf("two nodes have different results:\n%s", diff)
		}
		if diff := cmp.Diff(dump(t, next), dump(t, other)); diff != "" {
			t.Fatalf("two nodes have different sets:\n%s", diff)
		}
		if diff := cmp.Diff(dump(t, next), dump(t, restore(t, next))); diff != "" {
			t.Fatalf("a restarted node has another set:\n%s", diff)
		}
	})
}
