package state

import (
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/timeline"
)

func entryOf(f intent.Format, data []byte) []byte { return append([]byte{byte(f)}, data...) }

func TestDecodeOutcomeRefuses(t *testing.T) {
	valid := inCBOR(t, `{"by":"ann"}`)
	for _, entry := range [][]byte{nil, entryOf(0, valid), entryOf(OldestFormat-1, valid), entryOf(NewestFormat+1, valid)} {
		if c, err := DecodeOutcome(entry, NewestFormat); !errors.Is(err, ErrUnknownFormat) {
			t.Errorf("%q: %+v, %v", entry, c, err)
		}
	}
	for _, data := range [][]byte{
		nil,
		{compressedMark},
		{compressedMark, 0xff, 0xff, 0xff, 0xff, 0x07}, // claims to hold 2 GiB
		slices.Concat(valid, valid),
		inCBOR(t, `{"priority":1}`),
		inCBOR(t, `{"objects":[{"path":"/x","force":true}]}`),
		inCBOR(t, `{"objects":[{"path":"/x","metadata":{}}]}`),
		inCBOR(t, `{"objects":[{"path":"/v2/cluster-providers/a/clusters/b","metadata":{},"spec":{"color":"red"}}]}`),
		inCBOR(t, `{"objects":[{"path":"/v2/projects/p/groups/g/services/s","metadata":{},"spec":{"clients":[{"name":"c","alow":[]}]}}]}`),
	} {
		if c, err := DecodeOutcome(entryOf(NewestFormat, data), NewestFormat); err == nil || errors.Is(err, ErrUnknownFormat) {
			t.Errorf("%q: %+v, %v", data, c, err)
		}
	}
}

// examples returns outcomes that together use every field, keyed by the names of their golden files.
func examples() map[string]*Outcome {
	a, rollout := clusterPath("a"), intent.RolloutPath(7)
	put := putClusters(New(), "a")
	put.Precondition, put.By, put.TraceParent = Precondition{1, Keys{5, 6}}, "ann", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	put.VIPs = []StoredVIP{{"a.example", New().VIPAt(1)}, {Host: "b.example"}}
	put.Receipt = &Receipt{ID: "key", Tenant: a, Digest: "0f1e", Effects: "c", Rollout: rollout}
	acknowledged := intent.Acknowledgment{Version: "9b74", Revision: 7, At: epoch}
	return map[string]*Outcome{
		"service": {Writes: Keys{1}, Objects: []StoredObject{{servicePath, exampleService()}}},
		"put":     put,
		"reserve": {At: epoch, Reservation: &Reservation{"write", NormalPriority, Keys{5, 6}, time.Second}},
		"delete":  {Writes: Keys{1}, Objects: []StoredObject{{Path: a}}, ResetClusters: []intent.Path{a}, Tombstones: []Tombstone{{a, epoch, ClusterIdentity{"a.example", v1.CAFromHub, nil, nil, "retired"}}}},
		"rollout": {Writes: Keys{1}, Objects: []StoredObject{{rollout, &intent.Object{Path: rollout, Spec: &intent.RolloutSpec{
			Changes: []intent.RolloutChange{{Method: intent.Put, Path: a}}, Aborted: map[intent.Path]intent.Edits{a: {Added: []uint64{1}, Removed: []uint64{2}}},
			Hold:     &intent.Hold{Versions: []intent.HeldVersion{{Path: a, Object: put.Objects[0].Body}}, Keys: put.Writes},
			Strategy: waves.Strategy{Waves: []waves.Wave{{Percent: 10}}, Soak: "1m", AbsentAfter: "2m", Metric: &waves.Metric{Query: "up", Min: new(0.0)}},
			Progress: waves.Progress{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/a"}, Required: map[waves.Phase][]string{waves.Progressing: {"acme/a"}}}}},
		}}}}},
		"status": {Registration: &intent.RegistrationStatus{Cluster: a}, Statuses: []intent.ClusterStatus{{
			Cluster: a, Types: map[string]intent.Acknowledgment{"g/A": acknowledged, "g/B": acknowledged}, Snapshot: &acknowledged,
			Facts: &intent.FactsStatus{Digest: "51c0", At: epoch, Facts: &intent.ClusterFacts{}},
			Installer: &intent.InstallerStatus{
				Acknowledgment: acknowledged,
				Failed:         2, Failures: []intent.FailedObject{{Kind: "Secret", Namespace: "shop", Name: "tls", Message: "belongs to kubectl"}},
			},
			Agent: &intent.AgentStatus{Acknowledgment: acknowledged, Report: &intent.AgentReport{
				Version: "1.4.0", Istiods: []intent.Istiod{{Name: "10.0.0.7:15014", Version: "1.29.6", Proxies: 9, SyncedProxies: 8}}, Objects: 40, Used: 39,
				Unused: []intent.UnusedObject{{FailedObject: intent.FailedObject{Kind: "Gateway", Namespace: "shop", Name: "web", Message: "istiod has another one"}, State: intent.Shadowed}}, PauseReason: "too many deletions",
			}},
		}}},
		"lease":    {Lease: &LeaseChange{Lease: intent.Lease{Name: "deploy", Holder: "pod-1", Duration: "15s", Token: 7}, IsRelease: true, Expired: []string{"old"}}},
		"settings": {Writes: Keys{wildcardKey}, Settings: new(intent.DefaultSettings())},
		"fork":     {Writes: Keys{wildcardKey}, RetiredCAs: &[]string{}, Fork: &Fork{timeline.Timeline{ID: "0f1e"}, slices.Collect(New().Records())}},
		"store":    {StoreID: "0f1e", Format: NewestFormat, RequestsDigest: true},
		"chunk":    {Chunk: &Chunk{ID: "0f1e", Number: 3, IsLast: true, Data: []byte("data")}},
	}
}

const servicePath intent.Path = "/v2/projects/shop/groups/prod/services/catalog"

// exampleService returns a service whose document has a client and a route.
func exampleService() *intent.Object {
	o := &intent.Object{Path: servicePath, Metadata: intent.Metadata{Name: "catalog"}}
	o.Document, _ = intent.CBOREncoding.Marshal(v1.ServiceDocumentSpec{
		ServiceSpec: v1.ServiceSpec{Ports: []v1.ServicePort{{Port: 80}}},
		Clients:     []v1.ClientEntry{{Name: "blocked", ClientSpec: v1.ClientSpec{Allow: []v1.Rule{}}}},
		Routes:      []v1.RouteEntry{{Name: "patient", RouteSpec: v1.RouteSpec{Timeout: "30s"}}},
	})
	o.Spec, _, _ = document.Expand(o)
	return o
}

// TestApplyRefusesEntry checks that the log can't store an entry apart from its document. No snapshot would contain it.
func TestApplyRefusesEntry(t *testing.T) {
	client, s := servicePath.Child(intent.KindClient, "c"), New()
	next, _, err := s.Apply(&Outcome{Writes: Keys{1}, Objects: []StoredObject{{client, &intent.Object{Path: client, Spec: &intent.ClientSpec{}}}}}, epoch)
	if err == nil || next != s {
		t.Errorf("the outcome is applied with the error %v", err)
	}
}

func mustEncode(t testing.TB, o *Outcome) []byte {
	t.Helper()
	entry, err := o.Encode(NewestFormat)
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

// TestOutcomeGolden compares encoded outcomes with golden files, because each release must be able to read a
// log that another release wrote.
func TestOutcomeGolden(t *testing.T) {
	for name, want := range examples() {
		entry := mustEncode(t, want)
		golden.Check(t, fmt.Sprintf("testdata/outcome/%d/%s.hex", NewestFormat, name), hex.Dump(entry))
		got, err := DecodeOutcome(entry, NewestFormat)
		if diff := cmp.Diff(want, got, cmpopts.EquateComparable(netip.Prefix{}, netip.Addr{})); diff != "" {
			t.Errorf("%s is decoded with error %v (-want +got):\n%s", name, err, diff)
		}
	}
}

// TestStatusesAreCompressed checks that the similar facts of many clusters take little more room in the log than the
// facts of one cluster.
func TestStatusesAreCompressed(t *testing.T) {
	want := &Outcome{At: epoch}
	for shop := range 50 {
		facts := &intent.KubernetesFacts{Network: fmt.Sprint("shop-", shop)}
		for app := range 100 {
			facts.Workloads = append(facts.Workloads, intent.WorkloadFacts{Workload: intent.Workload{Namespace: "shop", Selector: fmt.Sprint("app=", app)}, HasReadyPod: true})
		}
		want.Statuses = append(want.Statuses, intent.ClusterStatus{Cluster: clusterPath(facts.Network), Facts: &intent.FactsStatus{At: epoch, Facts: &intent.ClusterFacts{Kubernetes: facts}}})
	}

	entry, single := mustEncode(t, want), mustEncode(t, &Outcome{At: epoch, Statuses: want.Statuses[:1]})
	if len(entry) > 2*len(single) {
		t.Errorf("50 clusters take %d bytes, and one cluster takes %d", len(entry), len(single))
	}
	got, err := DecodeOutcome(entry, NewestFormat)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("decoded with error %v (-want +got):\n%s", err, diff)
	}
}

// TestLeaderTime checks whose clock determines the time of a write.
func TestLeaderTime(t *testing.T) {
	leader, early, late := time.Unix(100, 0), time.Unix(90, 0), time.Unix(110, 0)
	lease := &LeaseChange{Lease: intent.Lease{Name: "lock", Duration: "1s"}}
	for _, c := range []struct {
		lease    *LeaseChange
		at, want time.Time
	}{{nil, early, early}, {nil, late, leader}, {lease, early, leader}, {lease, late, leader}} {
		if s, _, err := New().Apply(&Outcome{Writes: Keys{1}, At: c.at, Lease: c.lease}, leader); !s.Time().Equal(c.want) {
			t.Errorf("%+v: the time is %s (error %v)", c, s.Time(), err)
		}
	}
}

func FuzzDecodeOutcome(f *testing.F) {
	for _, o := range examples() {
		f.Add(mustEncode(f, o))
	}
	for _, o := range []StoredObject{{Path: "/x"}, {intent.RolloutPath(7), &intent.Object{Spec: &intent.RolloutSpec{}}}} {
		f.Add(mustEncode(f, &Outcome{Writes: Keys{1}, Objects: []StoredObject{o}}))
	}
	base := mustApply(f, New(), putClusters(New(), "a"))
	f.Fuzz(func(t *testing.T, entry []byte) {
		o, err := DecodeOutcome(entry, NewestFormat)
		if err != nil {
			return
		}
		next, _, err := base.Apply(o, epoch) // must not panic, whatever the log contains
		if err != nil && digestOf(t, next) != digestOf(t, base) {
			t.Fatalf("a rejected outcome has changed the Set: %v", err)
		}
		if other, _, _ := restore(t, base).Apply(o, epoch); digestOf(t, other) != digestOf(t, restore(t, next)) {
			t.Fatal("two nodes have different Sets")
		}
	})
}
