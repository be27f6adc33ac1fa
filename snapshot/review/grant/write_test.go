package grant

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// advice matches the part of a rejection message that says which grant to add. The message names the value
// either before or after "an admin must add".
var advice = regexp.MustCompile(`(?:"([^"]+)": an admin must add it|an admin must add "([^"]+)") to spec\.(\w+) of project (\S+)$`)

// An admin simulates an administrator who adds the grants that rejection messages ask for.
type admin struct {
	t     *testing.T
	state *state.State
	added map[string]bool // the project spec fields that the admin has added grants to
}

// follow adds the grants that err asks for. It reports whether err asked for any.
func (a *admin) follow(err error) (isFollowed bool) {
	rejection, ok := errors.AsType[*intent.Error](err)
	if !ok {
		return false
	}
	for _, v := range rejection.Violations {
		m := advice.FindStringSubmatch(v.Message)
		if m == nil {
			continue
		}
		value, list, path := m[1]+m[2], m[3], intent.ProjectPath(m[4])
		spec := fleettest.CopySpec(path, a.state.Project(path))
		if list == "ingressPorts" {
			port, _ := strconv.Atoi(value)
			spec.IngressPorts = append(spec.IngressPorts, port)
		} else {
			to := map[string]*[]string{
				"clusters": &spec.Clusters, "namespaces": &spec.Namespaces, "hostSuffixes": &spec.HostSuffixes, "externalHosts": &spec.ExternalHosts, "cidrs": &spec.CIDRs,
				"resourceKinds": &spec.ResourceKinds, "credentialNames": &spec.CredentialNames, "jwksHosts": &spec.JWKSHosts, "clientProjects": &spec.ClientProjects,
			}[list]
			*to = append(*to, value)
		}
		a.grant(path, spec)
		a.added[list], isFollowed = true, true
	}
	return isFollowed
}

func (a *admin) grant(project intent.Path, spec *v1.ProjectSpec) {
	o := &intent.Object{Path: project, Metadata: intent.Metadata{Name: project.Name()}, Spec: spec}
	a.state = fleettest.MustTransact(a.t, a.state, time.Time{}, intent.Op{Method: intent.Put, Path: project, Object: o})
}

// newAdmin grants each project in st the given clusters and nothing else. It returns the admin and one write
// for each unit.
func newAdmin(t *testing.T, st *state.State, added map[string]bool, clusters ...string) (a *admin, writes [][]intent.Op) {
	a = &admin{t, st, added}
	for _, kind := range []intent.Kind{intent.KindGroup, intent.KindService, intent.KindExternalService} {
		for o := range st.List(kind, "") {
			if a.state.Project(o.Path) == nil {
				a.grant(o.Path.Project(), &v1.ProjectSpec{Clusters: clusters})
			}
			if kind != intent.KindGroup || len(slices.Collect(st.List(intent.KindIstioResource, o.Path))) == 0 {
				writes = append(writes, []intent.Op{{Method: intent.Put, Path: o.Path, Object: o}})
			}
		}
	}
	return a, writes
}

// eachFleet calls f for each fleet in the generator's golden cases, and for some random fleets.
func eachFleet(t *testing.T, f func(*testing.T, *state.State)) {
	cases, err := filepath.Glob("../../generate/testdata/*/in.yaml")
	if err != nil || len(cases) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, in := range cases {
		t.Run(filepath.Base(filepath.Dir(in)), func(t *testing.T) { f(t, fleettest.ReadFleet(t, in)) })
	}
	for _, seed := range fleettest.FleetSeeds() {
		t.Run(fmt.Sprint("fleet-seed=", seed), func(t *testing.T) {
			size := fleettest.FleetSize{Clusters: 6, Groups: 4, PerGroup: 6, Namespaces: 4}
			f(t, fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store.State())
		})
	}
}

// TestClaimsCoverObjects grants each project only what its intents claim. The generated objects must then pass
// the grant check. The test fails if a generated field has no rule in fields.go, or if an intent field that
// needs a grant is missing from intent.go.
func TestClaimsCoverObjects(t *testing.T) {
	eachFleet(t, func(t *testing.T, st *state.State) {
		a, writes := newAdmin(t, st, map[string]bool{}, v1.AllClusters)
		for _, ops := range writes {
			for err := CheckIntents(a.state, ops); err != nil; err = CheckIntents(a.state, ops) {
				if !a.follow(err) {
					t.Fatalf("no grant allows an intent: %v", err)
				}
			}
		}
		for _, ops := range writes {
			if err := CheckObjects(t.Context(), diff.New(a.state, a.state, nil), ops); err != nil {
				t.Error(err)
			}
		}
	})
}

// TestObjectsNeedGrants skips the check of the intents' claims. Checking only the generated objects must still
// require each kind of grant.
func TestObjectsNeedGrants(t *testing.T) {
	added := map[string]bool{}
	for _, name := range []string{"public-name", "external-credential", "external-tcp", "jwt", "external-service-static-tcp"} {
		a, writes := newAdmin(t, fleettest.ReadFleet(t, "../../generate/testdata/"+name+"/in.yaml"), added)
		for _, ops := range writes {
			for err := CheckObjects(t.Context(), diff.New(a.state, a.state, nil), ops); err != nil; err = CheckObjects(t.Context(), diff.New(a.state, a.state, nil), ops) {
				if !a.follow(err) {
					t.Fatalf("%s: no grant allows an object: %v", name, err)
				}
			}
		}
	}
	want := []string{"cidrs", "clusters", "credentialNames", "externalHosts", "hostSuffixes", "ingressPorts", "jwksHosts", "namespaces"}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(added))); diff != "" {
		t.Errorf("grants (-want +got):\n%s", diff)
	}
}

// TestEachKindHasRules reports the types that are missing from fields.go, and the unit kinds that the grant
// check does not handle.
func TestEachKindHasRules(t *testing.T) {
	for _, typ := range resource.Types {
		if kinds[typ.ID].fields == nil {
			t.Errorf("tenants can't have a %s: give it rules in fields.go", typ.GroupKind())
		}
	}
	for _, kind := range plan.UnitKinds {
		isChecked := slices.Contains([]intent.Kind{intent.KindGroup, intent.KindService, intent.KindExternalService, intent.KindIstioResource}, kind)
		if !isChecked && slices.Contains(intent.Kinds, kind) {
			t.Errorf("give the kind %s its checks in intent.go", kind)
		}
	}
}
