package resource

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	"sigs.k8s.io/yaml"
)

// TestManifest checks the values that Kubernetes requires in a different form than protobuf produces: 64-bit
// numbers and empty objects.
func TestManifest(t *testing.T) {
	for want, config := range map[string]Config{
		"trafficPolicy: {tls: {mode: DISABLE}}": {Type: Types[DestinationRule], Spec: &networking.DestinationRule{
			TrafficPolicy: &networking.TrafficPolicy{Tls: &networking.ClientTLSSettings{}},
		}},
		"trafficPolicy: {loadBalancer: {consistentHash: {useSourceIp: true, ringHash: {minimumRingSize: 1024}}}}": {Type: Types[DestinationRule], Spec: &networking.DestinationRule{
			TrafficPolicy: &networking.TrafficPolicy{LoadBalancer: &networking.LoadBalancerSettings{LbPolicy: &networking.LoadBalancerSettings_ConsistentHash{
				ConsistentHash: &networking.LoadBalancerSettings_ConsistentHashLB{
					HashKey:       &networking.LoadBalancerSettings_ConsistentHashLB_UseSourceIp{UseSourceIp: true},
					HashAlgorithm: &networking.LoadBalancerSettings_ConsistentHashLB_RingHash_{RingHash: &networking.LoadBalancerSettings_ConsistentHashLB_RingHash{MinimumRingSize: 1024}},
				},
			}}},
		}},
		"http: [{retries: {attempts: 0}}]": {Type: Types[VirtualService], Spec: &networking.VirtualService{
			Http: []*networking.HTTPRoute{{Retries: &networking.HTTPRetry{}}},
		}},
		"servers: [{tls: {mode: PASSTHROUGH}}]": {Type: Types[Gateway], Spec: &networking.Gateway{
			Servers: []*networking.Server{{Tls: &networking.ServerTLSSettings{}}},
		}},
		"portLevelMtls: {80: {mode: UNSET}}": {Type: Types[PeerAuthentication], Spec: &security.PeerAuthentication{
			PortLevelMtls: map[uint32]*security.PeerAuthentication_MutualTLS{80: {}},
		}},
		"action: ALLOW": {Type: Types[AuthorizationPolicy], Spec: &security.AuthorizationPolicy{}},
		"null":          {Type: Types[Sidecar], Spec: &networking.Sidecar{}},
	} {
		o, err := NewResource(&config)
		if err != nil {
			t.Fatal(err)
		}
		manifest, err := o.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := ParseManifest(manifest)
		if err != nil || !proto.Equal(parsed.Spec, config.Spec) {
			t.Errorf("%s was read as %v, %v", want, parsed, err)
		}
		var spec any
		if err := yaml.Unmarshal([]byte(want), &spec); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(spec, manifest["spec"]); diff != "" {
			t.Errorf("spec of %s (-want +got):\n%s", config.Type.Kind, diff)
		}
		decoded, err := o.Spec()
		if err != nil || !proto.Equal(decoded, config.Spec) {
			t.Errorf("%s is delivered over xDS as %v, want %v (%v)", config.Type.Kind, decoded, config.Spec, err)
		}
	}
}

// TestParseManifest parses an object as a cluster with a newer Istio may store it.
func TestParseManifest(t *testing.T) {
	const text = "{apiVersion: networking.istio.io/v1, kind: VirtualService, spec: {http: [{timeout: 3m, futureField: 1}]}}"
	var manifest map[string]any
	if err := yaml.Unmarshal([]byte(text), &manifest); err != nil {
		t.Fatal(err)
	}
	want := &networking.VirtualService{Http: []*networking.HTTPRoute{{Timeout: &durationpb.Duration{Seconds: 180}}}}
	if got, err := ParseManifest(manifest); err != nil || !proto.Equal(got.Spec, want) {
		t.Errorf("got %v (error: %v), want %v", got, err, want)
	}
}
