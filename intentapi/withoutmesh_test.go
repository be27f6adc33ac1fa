package intentapi_test

import (
	"slices"
	"testing"
)

// fleetWithoutMesh adds a service without a mesh to the fleet, with a client on another
// cluster, and returns its path.
func (s *server) fleetWithoutMesh() string {
	s.t.Helper()
	s.must(200, "PUT", edge1, `{"metadata":{"name":"edge-1"},"spec":{"network":"n1","gateways":[
		{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]},{"name":"ingressgateway","role":"ingress","addresses":["192.0.2.11"]}]}}`)
	s.must(201, "POST", inboundsPath, `{"metadata":{"name":"clock"},"spec":{"app":"basket","appLabel":"app=clock","serviceName":"clock","port":123,"protocol":"UDP","serviceMesh":"none"}}`)
	s.must(201, "POST", inboundsPath+"/clock/clients", `{"metadata":{"name":"web"},"spec":{"app":"web","appLabel":"app=web","namespaces":[],"cidrs":["192.0.2.0/24"]}}`)
	return inboundsPath + "/clock"
}

// TestBundleWithoutMesh checks that kinds which istiod does not take are delivered in
// bundles, whatever the cluster's delivery is.
func TestBundleWithoutMesh(t *testing.T) {
	s := start(t)
	s.fleet()
	s.fleetWithoutMesh()
	const edge2 = clustersPath + "/edge-2"
	bare := []string{"NetworkPolicy", "Service", "EndpointSlice"}
	for _, delivery := range []string{"both", "xds", "bundle"} {
		s.must(200, "PUT", edge2, `{"metadata":{"name":"edge-2"},"spec":{"network":"n2","delivery":"`+delivery+`"}}`)
		share := func(cluster, channel string) []string {
			return slices.DeleteFunc(kinds(t, s.must(200, "GET", cluster+"/bundle?channel="+channel, "")), func(k string) bool {
				return !slices.Contains(bare, k)
			})
		}
		diff(t, "serving, by bundle", []string{"Service", "NetworkPolicy"}, share(edge1, "bundle"))
		diff(t, "calling, by bundle, delivery "+delivery, []string{"Service", "EndpointSlice"}, share(edge2, "bundle"))
		diff(t, "serving, by xDS", []string{}, append([]string{}, share(edge1, "xds")...))
		diff(t, "calling, by xDS, delivery "+delivery, []string{}, append([]string{}, share(edge2, "xds")...))
	}
}

// TestStatusWithoutMesh checks that objects which are delivered only in bundles never
// count as acknowledged, and that the status names what has to be set up by hand.
func TestStatusWithoutMesh(t *testing.T) {
	s := start(t)
	s.fleet()
	path := s.fleetWithoutMesh()
	report := s.must(200, "GET", path+"/status", "").decoded(t).(map[string]any)
	delete(report, "revision")
	diff(t, "status", parse(t, `{"path":"`+path+`","warnings":[],"clusters":[
		{"cluster":"acme/edge-1","state":"Pending","problems":[],
		 "message":"Service, NetworkPolicy: delivered in the cluster's bundle, whose installer has not reported",
		 "objects":[{"kind":"Service","namespace":"shop","name":"clock"},{"kind":"NetworkPolicy","namespace":"shop","name":"mw-shop-production-clock-NAME"}]},
		{"cluster":"acme/edge-2","state":"Incomplete","message":"some of its objects could not be generated: see problems",
		 "problems":[{"intent":"`+path+`","message":"without a mesh, the route into cluster acme/edge-1 is not generated: forward what arrives there at 192.0.2.11 on 123/UDP to service shop/clock"}],
		 "objects":[{"kind":"Service","namespace":"shop","name":"clock"},{"kind":"EndpointSlice","namespace":"shop","name":"mw-shop-production-clock-ipv4-NAME"}]}]}`),
		withoutHashes(report))
	s.must(422, "POST", inboundsPath, `{"metadata":{"name":"clock2"},"spec":{"app":"basket","appLabel":"app=clock","serviceName":"clock2","port":123,"protocol":"UDP"}}`)
}

// withoutHashes replaces the hash at the end of generated names.
func withoutHashes(report map[string]any) map[string]any {
	for _, c := range report["clusters"].([]any) {
		for _, o := range c.(map[string]any)["objects"].([]any) {
			object := o.(map[string]any)
			if name := object["name"].(string); len(name) > 16 {
				object["name"] = name[:len(name)-16] + "NAME"
			}
		}
	}
	return report
}
