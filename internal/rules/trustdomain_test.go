package rules_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// domainFleet is a store that applies commands at a time that the test controls.
type domainFleet struct {
	t     *testing.T
	state *state.State
	now   time.Time
}

func newDomainFleet(t *testing.T) *domainFleet {
	return &domainFleet{t, fleettest.NewMemoryStore().State(), time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
}

// run applies c. The error must contain wantError, or be nil if wantError is empty.
func (f *domainFleet) run(wantError string, c rules.Command) {
	f.t.Helper()
	c.At = f.now
	next, _, err := rules.Apply(f.state, c)
	if (err == nil) != (wantError == "") || err != nil && !strings.Contains(err.Error(), wantError) {
		f.t.Fatalf("got the error %v, want %q", err, wantError)
	}
	f.state = next
}

func (f *domainFleet) apply(wantError string, op intent.Op) {
	f.t.Helper()
	f.run(wantError, rules.Command{Kind: rules.Transact, Ops: []intent.Op{op}})
}

func (f *domainFleet) put(wantError, cluster string, spec v1.ClusterSpec) {
	f.t.Helper()
	f.apply(wantError, fleettest.PutOp(f.t, intent.ParseClusterName(cluster), &spec))
}

func (f *domainFleet) clusters() (got []string) {
	for o := range f.state.List(intent.KindCluster, "") {
		line := strings.TrimSpace(fmt.Sprint(o.Path.ClusterName(), " ", o.ClusterSpec().TrustDomain, " ", o.ClusterSpec().MeshCA))
		if o.IsShutOut() {
			line += " " + o.ShutOutReason()
		}
		got = append(got, line)
	}
	return got
}

// expectClusters checks the identities of the clusters, in path order.
func (f *domainFleet) expectClusters(want ...string) {
	f.t.Helper()
	if diff := cmp.Diff(want, f.clusters()); diff != "" {
		f.t.Fatalf("clusters (-want +got):\n%s", diff)
	}
}

// expect checks the identities of the clusters, and the former trust domains.
func (f *domainFleet) expect(want ...string) {
	f.t.Helper()
	got := f.clusters()
	for o := range f.state.List(intent.KindFormerDomain, "") {
		former := o.FormerDomainSpec()
		got = append(got, fmt.Sprintf("former %s stolen=%t until %d", former.TrustDomain, former.IsStolen, former.ExpiresAt.Year()))
	}
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		f.t.Fatalf("trust domains (-want +got):\n%s", diff)
	}
}

func TestClusterDefaults(t *testing.T) {
	f := newDomainFleet(t)
	f.put("", "a/early", v1.ClusterSpec{})
	f.put("", "a/moved", v1.ClusterSpec{})
	f.apply("", intent.PutOp(intent.MeshCAPath, &intent.MeshCASpec{}))
	for range 2 { // applying the same files again changes nothing
		f.put("", "a/early", v1.ClusterSpec{})
		f.put("", "a/moved", v1.ClusterSpec{MeshCA: v1.CAFromHub})
		f.put("", "a/Shop_7", v1.ClusterSpec{})
		f.put("", "b/shop-7", v1.ClusterSpec{})
		f.put("", "c/ambient", v1.ClusterSpec{DataPlane: v1.Ambient})
		f.put("", "c/pki", v1.ClusterSpec{MeshCA: v1.CAFromCluster, TrustDomain: "pki.example"})
		f.put("", "c/stock", v1.ClusterSpec{TrustDomain: "cluster.local"})
		f.expect("a/Shop_7 shop-7.mesh.internal hub", "a/early cluster.local", "a/moved moved.mesh.internal hub", "b/shop-7 shop-7-2.mesh.internal hub",
			"c/ambient ambient.mesh.internal hub", "c/pki pki.example cluster", "c/stock cluster.local")
	}
	f.put("can't share", "d/twin", v1.ClusterSpec{TrustDomain: "pki.example"})
	f.put("can't share", "d/twin", v1.ClusterSpec{TrustDomain: "shop-7.mesh.internal", MeshCA: v1.CAFromCluster})
	f.put("", "d/twin", v1.ClusterSpec{TrustDomain: "pki.example", MeshCA: v1.CAFromCluster})
	f.put("needs its own trust domain", "d/local", v1.ClusterSpec{TrustDomain: "cluster.local", MeshCA: v1.CAFromHub})
	f.apply("", intent.PutOp(intent.AgentPath(intent.ClusterPath("a", "early")), &intent.AgentSpec{JoinTokens: []intent.JoinToken{{UsedBy: "key"}}}))
	f.put("Other clusters will refuse calls from its running pods", "a/early", v1.ClusterSpec{MeshCA: v1.CAFromHub})
	f.put("", "b/shop-7", v1.ClusterSpec{DataPlane: v1.Mixed})
}

// TestStolenDomainStaysExcluded tries each way in which a stolen trust domain could become trusted again before
// its CA has expired.
func TestStolenDomainStaysExcluded(t *testing.T) {
	f, shop := newDomainFleet(t), intent.ClusterPath("a", "shop-7")
	change := func(wantError string, q rules.QuarantineChange) {
		t.Helper()
		q.Cluster = shop
		f.run(wantError, rules.Command{Kind: rules.Quarantine, Quarantine: &q})
	}
	const first, second = "former shop-7.mesh.internal stolen=true until 2031", "former shop-7-2.mesh.internal stolen=true until 2031"
	original := v1.ClusterSpec{TrustDomain: "shop-7.mesh.internal", MeshCA: v1.CAFromHub}
	f.put("", "a/shop-7", original)
	restore := rules.Command{Kind: rules.Restore, Backup: f.state}

	change("", rules.QuarantineChange{})
	change("", rules.QuarantineChange{IsRelease: true, NeedsNewTrustDomain: true})
	f.put("belonged to the quarantined cluster a/shop-7", "a/shop-7", original)
	f.put("belonged to the quarantined cluster a/shop-7", "a/other", original)
	f.run("", restore)
	f.expect("a/shop-7 shop-7-2.mesh.internal hub", first)

	change("", rules.QuarantineChange{})
	f.apply("cluster retire", fleettest.RemoveOp(shop))
	change("", rules.QuarantineChange{IsRetirement: true})
	change("add --new-trust-domain", rules.QuarantineChange{IsRelease: true})
	f.apply("", fleettest.RemoveOp(shop))
	f.expect(second, first)
	f.run("", restore)
	f.expect("a/shop-7 shop-7.mesh.internal hub quarantined", second, first)
	change("add --new-trust-domain", rules.QuarantineChange{IsRelease: true})

	f.now = f.now.AddDate(2, 0, 0)
	change("", rules.QuarantineChange{IsRelease: true})
	f.put("", "a/pki", v1.ClusterSpec{TrustDomain: "pki.example"})
	f.apply("", fleettest.RemoveOp(intent.ClusterPath("a", "pki")))
	f.expect("a/shop-7 shop-7.mesh.internal hub", "former pki.example stolen=false until 2042")
}

func TestRestoreKeepsExclusions(t *testing.T) {
	f := newDomainFleet(t)
	fromHub := func(domain string) v1.ClusterSpec {
		return v1.ClusterSpec{TrustDomain: domain, MeshCA: v1.CAFromHub}
	}
	f.put("", "a/closed", fromHub("1.example"))
	f.put("", "a/giver", fromHub("2.example"))
	backup, closed := f.state, intent.ClusterPath("a", "closed")

	f.run("", rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: closed, IsRetirement: true}})
	f.apply("", fleettest.RemoveOp(closed))
	f.put("", "a/giver", fromHub("3.example"))
	f.put("", "a/taker", fromHub("2.example"))
	f.run("", rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: intent.ClusterPath("a", "taker")}})
	f.run("", rules.Command{Kind: rules.Restore, Backup: backup})
	f.expect("a/closed 1.example hub retired", "a/giver 3.example hub", "a/taker 2.example hub quarantined",
		"former 1.example stolen=false until 2031", "former 2.example stolen=false until 2031")
}

// TestTrustDomainIsNeverHeld checks that a former trust domain is not in use on any cluster once it starts to expire.
func TestTrustDomainIsNeverHeld(t *testing.T) {
	f := newDomainFleet(t)
	f.put("", "a/shop", v1.ClusterSpec{TrustDomain: "old.example", MeshCA: v1.CAFromHub})
	f.run("", rules.Command{
		Kind: rules.Transact, Ops: []intent.Op{fleettest.PutOp(t, intent.ClusterPath("a", "shop"), &v1.ClusterSpec{TrustDomain: "new.example"})},
		Rollout: &rules.RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"a/shop"}}}},
	})
	if active := f.state.ActiveRollouts(); len(active) > 0 {
		t.Errorf("a rollout holds %v", active[0].RolloutSpec().Hold.Paths())
	}
	f.expect("a/shop new.example hub", "former old.example stolen=false until 2031")
}

// TestRecreatedClusterKeepsIdentity deletes clusters and applies the same files again, as a reverted commit does.
func TestRecreatedClusterKeepsIdentity(t *testing.T) {
	f := newDomainFleet(t)
	quarantine := func(name string, q rules.QuarantineChange) {
		q.Cluster = intent.ParseClusterName(name)
		f.run("", rules.Command{Kind: rules.Quarantine, Quarantine: &q})
	}
	f.put("", "a/early", v1.ClusterSpec{})
	f.apply("", intent.PutOp(intent.MeshCAPath, &intent.MeshCASpec{}))
	f.put("", "a/pki", v1.ClusterSpec{MeshCA: v1.CAFromCluster, TrustDomain: "pki.example"})
	f.put("", "a/twin", v1.ClusterSpec{MeshCA: v1.CAFromCluster, TrustDomain: "pki.example"})
	names := []string{"a/early", "a/pki", "a/shop", "b/shop", "a/replaced", "a/retired", "a/taken"}
	for _, name := range names {
		f.put("", name, v1.ClusterSpec{})
	}
	quarantine("a/replaced", rules.QuarantineChange{})
	quarantine("a/replaced", rules.QuarantineChange{IsRelease: true, NeedsNewTrustDomain: true})
	f.put("", "a/retired", v1.ClusterSpec{TrustDomain: "moved.example"}) // its first trust domain must not return either
	quarantine("a/retired", rules.QuarantineChange{IsRetirement: true})

	for _, name := range names {
		f.apply("", fleettest.RemoveOp(intent.ParseClusterName(name)))
	}
	f.put("", "a/taker", v1.ClusterSpec{TrustDomain: "taken.mesh.internal"})
	for _, name := range slices.Backward(names) {
		f.put("", name, v1.ClusterSpec{})
	}
	f.expectClusters(
		"a/early cluster.local", "a/pki pki.example cluster", "a/replaced replaced-2.mesh.internal hub",
		"a/retired retired-2.mesh.internal hub retired", "a/shop shop.mesh.internal hub", "a/taken taken-2.mesh.internal hub",
		"a/taker taken.mesh.internal hub", "a/twin pki.example cluster", "b/shop shop-2.mesh.internal hub")
}

// TestRestoreKeepsIdentities applies the files again after each kind of restore. They contain a cluster that is
// newer than the backup.
func TestRestoreKeepsIdentities(t *testing.T) {
	want := []string{"a/new new.mesh.internal hub", "a/old old.mesh.internal hub"}
	applyFiles := func(f *domainFleet) {
		f.put("", "a/old", v1.ClusterSpec{})
		f.put("", "a/new", v1.ClusterSpec{})
	}
	original := newDomainFleet(t)
	original.apply("", intent.PutOp(intent.MeshCAPath, &intent.MeshCASpec{}))
	original.put("", "a/old", v1.ClusterSpec{})
	restore := rules.Command{Kind: rules.Restore, Backup: original.state}
	applyFiles(original)
	original.run("", restore)
	original.expect(want...)

	for name, prepare := range map[string]func(*domainFleet){
		"an empty store":             func(*domainFleet) {},
		"a store that has the files": applyFiles,
		"a store with a CA and the files": func(f *domainFleet) {
			f.apply("", intent.PutOp(intent.MeshCAPath, &intent.MeshCASpec{}))
			applyFiles(f)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newDomainFleet(t)
			prepare(f)
			f.run("", restore)
			applyFiles(f)
			f.expectClusters(want...)
		})
	}
}

// TestRestoreOfRenamedCluster restores a backup in which a cluster has its former name.
func TestRestoreOfRenamedCluster(t *testing.T) {
	f, spec := newDomainFleet(t), v1.ClusterSpec{TrustDomain: "shop.example", MeshCA: v1.CAFromHub}
	f.put("", "a/before", spec)
	restore := rules.Command{Kind: rules.Restore, Backup: f.state}
	f.apply("", fleettest.RemoveOp(intent.ClusterPath("a", "before")))
	f.put("", "a/after", spec)
	f.run("cluster a/after is newer than the backup, and uses the trust domain shop.example of the backup's cluster a/before", restore)
	f.apply("", fleettest.RemoveOp(intent.ClusterPath("a", "after")))
	f.run("", restore)
	f.expectClusters("a/before shop.example hub")
}

// TestRecreatedClusterReadmitsNobody creates a cluster again after its trust domain has moved to a cluster that was
// then shut out.
func TestRecreatedClusterReadmitsNobody(t *testing.T) {
	before, after := intent.ClusterPath("a", "before"), intent.ClusterPath("a", "after")
	for name, test := range map[string]struct{ isRetired, isDeleted bool }{"quarantined": {}, "retired": {true, false}, "retired and deleted": {true, true}} {
		t.Run(name, func(t *testing.T) {
			f, spec := newDomainFleet(t), v1.ClusterSpec{TrustDomain: "shop.example", MeshCA: v1.CAFromCluster}
			f.put("", "a/before", spec)
			f.apply("", fleettest.RemoveOp(before))
			f.put("", "a/after", spec)
			f.run("", rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: after, IsRetirement: test.isRetired}})
			if test.isDeleted {
				f.apply("", fleettest.RemoveOp(after))
			}
			f.put("", "a/before", v1.ClusterSpec{})
			if got := f.state.Get(before).ClusterSpec().TrustDomain; got != intent.IstioTrustDomain {
				t.Errorf("the cluster has the trust domain %s, want the default", got)
			}
		})
	}
}

// TestShutOutRevision checks that a retirement still calls for a backup if the cluster is deleted right afterward.
func TestShutOutRevision(t *testing.T) {
	f, shop := newDomainFleet(t), intent.ClusterPath("a", "shop")
	f.put("", "a/shop", v1.ClusterSpec{TrustDomain: "shop.example"})
	got := []intent.Revision{f.state.ShutOutRevision()}
	f.run("", rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: shop, IsRetirement: true}})
	got = append(got, f.state.ShutOutRevision())
	f.apply("", fleettest.RemoveOp(shop))
	f.put("", "a/other", v1.ClusterSpec{})
	if diff := cmp.Diff([]intent.Revision{0, 2, 3}, append(got, f.state.ShutOutRevision())); diff != "" {
		t.Errorf("revisions (-want +got):\n%s", diff)
	}
}
