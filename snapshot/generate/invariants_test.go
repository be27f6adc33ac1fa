package generate_test

import (
	"bytes"
	"fmt"
	"iter"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkFleet checks the invariants that hold for every fleet:
//   - Istio accepts each object.
//   - A cluster without an Istio version receives only generated fields that the oldest supported release has.
//   - No two objects in a cluster have the same name.
//   - No namespace has two DestinationRules for the same host.
//   - The same State always generates the same bytes.
//   - Each object lists the intents that it came from.
//   - Every reference resolves.
//   - No call leaves its scope.
//   - East-west gateways accept every SNI that clients send.
func checkFleet(t testing.TB, st *state.State) {
	t.Helper()
	f := newGeneratedFleet(st)
	for cluster := range st.List(intent.KindCluster, "") {
		f.checkObjects(t, cluster)
		f.checkOldestRelease(t, cluster)
		f.checkOneRulePerHost(t, cluster)
		f.checkSNIs(t, cluster)
		f.checkScopes(t, cluster)
		f.checkReferences(t, cluster)
		f.checkKinds(t, cluster)
		f.checkAmbient(t, cluster)
	}
	checkClasses(t, st)
}

// generatedFleet holds the generated objects for every cluster in a fleet.
type generatedFleet struct {
	state    *state.State
	objects  map[intent.Path][]resource.Config
	services map[intent.Path][]string // Kubernetes names of the services that run in each cluster
	gateways map[string]remoteGateway // east-west gateways, by address
}

// remoteGateway is an east-west gateway and its cluster.
type remoteGateway struct {
	cluster *intent.Object
	gateway v1.Gateway
}

// newGeneratedFleet generates the objects of all clusters.
func newGeneratedFleet(st *state.State) *generatedFleet {
	f := &generatedFleet{state: st, objects: map[intent.Path][]resource.Config{}, services: map[intent.Path][]string{}, gateways: map[string]remoteGateway{}}
	for in := range st.List(intent.KindService, "") {
		for _, cluster := range topology.ServerClusters(st, in) {
			domain := st.Get(cluster).ClusterSpec().ClusterDomain
			name := in.ServiceSpec().ServiceName + "." + st.Namespace(in.Path) + ".svc." + domain
			f.services[cluster] = append(f.services[cluster], name)
		}
	}
	for cluster := range st.List(intent.KindCluster, "") {
		f.objects[cluster.Path], _ = clusterObjects(st, cluster)
		for _, g := range cluster.ClusterSpec().GatewaysOf(v1.EastWest) {
			for _, address := range g.Addresses {
				f.gateways[address] = remoteGateway{cluster, *g}
			}
		}
	}
	return f
}

// specsOf yields a cluster's generated objects whose spec has type S. It skips IstioResources, which are
// written by users.
func specsOf[S any](f *generatedFleet, cluster intent.Path) iter.Seq2[*resource.Config, S] {
	return func(yield func(*resource.Config, S) bool) {
		for i := range f.objects[cluster] {
			r := &f.objects[cluster][i]
			spec, ok := r.Spec.(S)
			if ok && r.Origins[0].Kind() != intent.KindIstioResource && !yield(r, spec) {
				return
			}
		}
	}
}

// checkOldestRelease checks the generated objects of a cluster whose record specifies no Istio version.
func (f *generatedFleet) checkOldestRelease(t testing.TB, cluster *intent.Object) {
	t.Helper()
	if _, isStated := cluster.ClusterSpec().Istio.MinorRelease(); isStated {
		return
	}
	oldest := &intent.Object{Spec: &v1.ClusterSpec{Istio: &v1.IstioInstall{Version: fmt.Sprint("1.", v1.OldestIstioRelease)}}}
	for r := range specsOf[any](f, cluster.Path) {
		if err := check.ValidateRelease(r.Type, r.Spec, oldest); err != nil {
			t.Errorf("%s on %s: %v", nameOf(r), cluster.Path, err)
		}
	}
}

// checkObjects checks each of a cluster's objects in isolation.
func (f *generatedFleet) checkObjects(t testing.TB, cluster *intent.Object) {
	t.Helper()
	again, _ := clusterObjects(f.state, cluster)
	if len(again) != len(f.objects[cluster.Path]) {
		t.Fatalf("%s gets %d objects, then %d, from the same intents", cluster.Path, len(f.objects[cluster.Path]), len(again))
	}
	keys := map[string]bool{}
	for i := range again {
		r := &f.objects[cluster.Path][i]
		key := nameOf(r)
		if keys[key] {
			t.Errorf("%s on %s is generated twice", key, cluster.Path)
		}
		keys[key] = true
		if err := check.Validate(r); err != nil {
			t.Errorf("%s on %s: Istio refuses it: %v", key, cluster.Path, err)
		}
		hasNamespace := (r.Namespace == "") == (r.Type.ID == resource.Namespace)
		isOnlyLabels := r.Type.ID == resource.Service && proto.Size(r.Spec) == 0 // only adds labels to a Service that is managed externally
		if (r.Labels["app.kubernetes.io/managed-by"] == "meshwright") == isOnlyLabels || r.Annotations["meshwright.io/intents"] == "" || len(r.Origins) == 0 || !hasNamespace || r.CreatedAt.IsZero() {
			t.Errorf("%s on %s lacks a label, an annotation, an origin, a namespace or a time: %+v", key, cluster.Path, r)
		}
		for _, origin := range r.Origins {
			if f.state.Get(origin) == nil {
				t.Errorf("%s on %s has the origin %s, which does not exist", key, cluster.Path, origin)
			}
		}
		if !bytes.Equal(encoded(t, r), encoded(t, &again[i])) {
			t.Errorf("%s on %s has other bytes from the same intents", key, cluster.Path)
		}
	}
}

// checkOneRulePerHost checks that no two DestinationRules in a namespace apply to the same host and the same
// proxies. istiod would use the traffic policy of only one of them.
func (f *generatedFleet) checkOneRulePerHost(t testing.TB, cluster *intent.Object) {
	t.Helper()
	first := map[string]string{}
	for r, rule := range specsOf[*networking.DestinationRule](f, cluster.Path) {
		key := fmt.Sprint(r.Namespace, " ", rule.Host, " ", rule.GetWorkloadSelector().GetMatchLabels())
		if other := first[key]; other != "" {
			t.Errorf("%s and %s on %s both have the host %s", other, nameOf(r), cluster.Path, rule.Host)
		}
		first[key] = nameOf(r)
	}
}

// nameOf returns the kind and name of an object.
func nameOf(r *resource.Config) string {
	return fmt.Sprintf("%s %s %s/%s", r.Type.Group, r.Type.Kind, r.Namespace, r.Name)
}

func encoded(t testing.TB, r *resource.Config) []byte {
	t.Helper()
	o, err := resource.NewResource(r)
	if err != nil {
		t.Fatal(err)
	}
	return o.Encoded
}

// hasLabels reports whether labels contains every label in wanted.
func hasLabels(labels, wanted map[string]string) bool {
	for k, v := range wanted {
		if labels[k] != v {
			return false
		}
	}
	return true
}

// portName returns the name of a ServiceEntry's port, or "".
func portName(entry *networking.ServiceEntry, number uint32) string {
	for _, p := range entry.Ports {
		if p.Number == number {
			return p.Name
		}
	}
	return ""
}

// checkKinds checks the invariants that are specific to each kind of object.
func (f *generatedFleet) checkKinds(t testing.TB, cluster *intent.Object) {
	t.Helper()
	resources := f.objects[cluster.Path]
	checkIngress(t, resources)
	for r, spec := range specsOf[*networking.ServiceEntry](f, cluster.Path) {
		if f.state.Get(r.Origins[0]).Kind() == intent.KindExternalService {
			checkExternalService(t, f.state, resources, r, spec)
		}
	}
	for r, spec := range specsOf[*networking.VirtualService](f, cluster.Path) {
		f.checkDestinations(t, cluster.Path, r, spec)
	}
	for r, spec := range specsOf[*networking.Sidecar](f, cluster.Path) {
		checkSidecar(t, r.Namespace, spec, resources)
	}
	for i := range resources {
		if f.state.Get(resources[i].Origins[0].Service()) != nil {
			checkService(t, f.state, &resources[i])
		}
	}
}

// checkService checks that no Istio objects are generated for a service outside the mesh. Such a service may
// still be an origin of the policy of another service that selects its pods.
func checkService(t testing.TB, st *state.State, r *resource.Config) {
	t.Helper()
	isInMesh := func(origin intent.Path) bool {
		service := st.Get(origin.Service())
		return service != nil && service.ServiceSpec().IsInMesh()
	}
	if !slices.ContainsFunc(r.Origins, isInMesh) && r.Type.IsXDS() {
		t.Errorf("%s %s is an object of Istio for a service without a mesh", r.Type.Kind, r.Name)
	}
	if r.Type.ID == resource.NetworkPolicy {
		checkNetworkPolicy(t, r)
	}
}
