package intentapi_test

import (
	"strings"
	"testing"
)

func TestDryRun(t *testing.T) {
	s := start(t)
	s.fleet()
	before := s.store.State()
	created := s.must(200, "POST", servicesPath+"?dryRun=true", `{"metadata":{"name":"pay"},"spec":{"app":"basket","appLabel":"app=pay","serviceName":"pay","port":8080,"protocol":"HTTP"}}`, "Idempotency-Key: unused")
	var kinds []string
	for _, c := range created.member(t, "clusters").([]any) {
		for _, o := range c.(map[string]any)["added"].([]any) {
			kinds = append(kinds, c.(map[string]any)["cluster"].(string)+" "+o.(map[string]any)["kind"].(string))
		}
	}
	if len(kinds) == 0 {
		t.Errorf("the preview of a new service adds nothing: %s", created.body)
	}
	s.must(200, "PUT", servicePath+"?dryRun=true", strings.Replace(serviceBody, "8080", "8081", 1))
	removed := s.must(200, "DELETE", servicePath+"?dryRun=true&cascade=true", "")
	if n := len(removed.member(t, "clusters").([]any)); n != 2 {
		t.Errorf("the preview of a deletion touches %d clusters, want 2: %s", n, removed.body)
	}
	s.must(200, "POST", clustersPath+"/edge-1/kv-pairs?dryRun=true", `{"istioIngressGatewayAddress":"192.0.2.99"}`)
	s.must(200, "POST", "/v2/clusters/acme~edge-3/bundle?dryRun=true", `{"spec":{}}`)
	s.must(200, "POST", "/v2/transactions?dryRun=true", `{"operations":[{"method":"DELETE","path":"`+accessPath+`"}]}`)
	s.must(422, "POST", servicesPath+"?dryRun=true", strings.Replace(serviceBody, "8080", "0", 1))
	s.must(409, "POST", servicesPath+"?dryRun=true", serviceBody)
	s.must(400, "POST", servicesPath+"?dryrun=true", serviceBody)
	s.must(400, "POST", servicesPath+"?dryRun=yes", serviceBody)
	if s.store.State() != before {
		t.Error("a dry run changed the store")
	}
}
