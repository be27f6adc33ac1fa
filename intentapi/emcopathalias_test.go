package intentapi_test

import (
	"strings"
	"testing"
)

func TestAliases(t *testing.T) {
	s := start(t)
	s.fleet()
	body := `{"metadata":{"name":"pay"},"spec":{"application":"basket","appLabel":"app=pay","servicename":"pay","port":"8081","protocol":"grpc","istio":{"loadbalancing":{"type":"least_conn"},"mutualTLS":"MUTUAL"}}}`
	alias := strings.Replace(adapterServices, "traffic-group-intents", "traffic-group-intent", 1)
	s.must(201, "POST", alias, body)
	got := s.must(200, "GET", adapterServices+"/pay", "").member(t, "spec")
	diff(t, "spec", parse(t, `{"app":"basket","appLabel":"app=pay","serviceName":"pay","port":8081,"protocol":"GRPC","serviceMesh":"istio","authorization":"clients",
		"management":{"tlsType":"MUTUAL"},"trafficPolicy":{"loadBalancing":{"type":"LEAST_REQUEST"}}}`), got)
	s.must(200, "GET", adapterClient+"/security/read", "")
	s.must(201, "POST", strings.Replace(adapterClient, "traffic-group-intents", "traffic-group-intent", 1)+"/security",
		`{"metadata":{"name":"write"},"spec":{"action":"deny","url":["/*"],"access":["post"]}}`)
	s.must(200, "GET", adapterClient+"/access-points/write", "")

	s.must(200, "GET", strings.Replace(adapterClient, "/shop/", "/sh%6Fp/", 1)+"/security/read", "")

	// A client that uses YAML 1.1 sends true instead of "yes".
	for _, c := range []struct{ member, want string }{
		{`"istio":{"mutualTLS":true,"sidecar-proxy":true}`, `{"tlsType":"MUTUAL","sidecarProxy":"yes"}`},
		{`"istio":{"mutualTLS":false}`, `{"tlsType":"NONE"}`},
		{`"management":{"sidecarProxy":true}`, `{"sidecarProxy":"yes"}`},
	} {
		body := `{"metadata":{"name":"pay"},"spec":{"app":"basket","appLabel":"app=pay","serviceName":"pay","port":8081,"protocol":"GRPC",` + c.member + `}}`
		spec := s.must(200, "PUT", adapterServices+"/pay?confirm=true", body).member(t, "spec").(map[string]any)
		diff(t, c.member, parse(t, c.want), spec["management"])
	}

	// A project may have the same name as an alias.
	s.must(201, "POST", "/v2/projects/security/composite-apps/traffic-group-intent/v1/deployment-intent-groups", `{"metadata":{"name":"g"},"spec":{"namespace":"n"}}`)
	s.must(200, "GET", "/v2/projects/security/composite-apps/traffic-group-intent/v1/deployment-intent-groups/g", "")

	both := s.must(400, "POST", adapterServices, `{"metadata":{"name":"two"},"spec":{"app":"a","appName":"b","appLabel":"a=b","serviceName":"s","port":1,"protocol":"TCP"}}`)
	diff(t, "both spellings", parse(t, `[{"field":"/spec/appName","message":"is an alias for app; specify only one of them"}]`), both.problem(t).(map[string]any)["errors"])
	own := s.must(422, "POST", adapterServices, `{"metadata":{"name":"two"},"spec":{"app":"a","appLabel":"a=b","servicename":"S","port":"0","protocol":"TCP"}}`)
	diff(t, "errors by the client's names", parse(t, `[
		{"field":"/spec/servicename","message":"\"S\" must be a DNS-1123 label: lower-case letters, digits and '-', starting and ending with a letter or digit"},
		{"field":"/spec/port","message":"must be from 1 to 65535, but is 0"}]`), own.problem(t).(map[string]any)["errors"])
}
