package intentapi_test

import (
	"strings"
	"testing"
)

func TestDryRun(t *testing.T) {
	s := start(t)
	s.fleet()
	before := s.store.State()
	created := s.must(200, "PUT", servicesPath+"/pay?dryRun=true", `{"spec":{"app":"basket","labels":{"app":"pay"},"serviceName":"pay","port":8080,"protocol":"HTTP"}}`, "Idempotency-Key: unused")
	var kinds []string
	for _, c := range created.member(t, "clusters").([]any) {
		for _, o := range c.(map[string]any)["added"].([]any) {
			kinds = append(kinds, c.(map[string]any)["cluster"].(string)+" "+o.(map[string]any)["kind"].(string))
		}
	}
	if len(kinds) == 0 {
		t.Errorf("the preview of a new service adds nothing: %s", created.body)
	}
	s.must(200, "PATCH", servicePath+"?dryRun=true", strings.Replace(serviceBody, "8080", "8081", 1))
	removed := s.must(200, "DELETE", servicePath+"?dryRun=true&cascade=true", "")
	if n := len(removed.member(t, "clusters").([]any)); n != 2 {
		t.Errorf("the preview of a deletion touches %d clusters, want 2: %s", n, removed.body)
	}
	s.must(200, "POST", "/v2/clusters/acme~edge-3/bundle?dryRun=true", `{"spec":{}}`)
	s.must(200, "POST", "/v2/delete?dryRun=true", namesDocument("rule/shop/production/basket/web/read"))
	s.must(422, "PUT", servicePath+"?dryRun=true", strings.Replace(serviceBody, "8080", "70000", 1))
	s.must(412, "PUT", servicePath+"?dryRun=true", serviceBody, "If-None-Match: *")
	s.must(400, "PUT", servicePath+"?dryrun=true", serviceBody)
	s.must(400, "PUT", servicePath+"?dryRun=yes", serviceBody)
	if s.store.State() != before {
		t.Error("a dry run changed the store")
	}
}
