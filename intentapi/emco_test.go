package intentapi_test

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// The objects of [server.fleet] at EMCO's URLs. The default composite app and traffic group give them plain names.
const (
	adapterClusters         = "/v2/cluster-providers/acme/clusters"
	adapterGroups           = "/v2/projects/shop/composite-apps/default/v1/deployment-intent-groups"
	adapterGroup            = adapterGroups + "/production"
	tgPath                  = adapterGroup + "/traffic-group-intents/default"
	adapterServices         = tgPath + "/inbound-intents"
	adapterExternalServices = tgPath + "/outbound-intents"
	adapterService          = adapterServices + "/basket"
	adapterClient           = adapterService + "/clients/web"
	adapterAccess           = adapterClient + "/access-points/read"
	adapterBankGroups       = "/v2/projects/bank/composite-apps/default/v1/deployment-intent-groups"
)

// Bodies in EMCO's format.
const (
	adapterServiceBody = `{"metadata":{"name":"basket"},"spec":{"app":"basket","appLabel":"app=basket","serviceName":"basket","port":8080,"protocol":"HTTP"}}`
	adapterClientBody  = `{"spec":{"app":"web","appLabel":"app=guest","serviceAccount":"guest"}}`
	storedRead         = `{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/basket/*"],"access":["GET"]}}`
	adapterCanary      = `{"spec":` + canary + `}`
)

// resourceAt returns the document for emcoctl that puts body at url. Unlike a Service document, it leaves the other
// entries of a service unchanged.
func resourceAt(url, body string) string {
	return `{"version":"emco/v2","resourceContext":{"anchor":"` + url + `"},` + body[1:] + "\n"
}

// op returns an operation of a transaction. members contains further JSON fields, each with a leading comma.
func op(method, url string, members ...string) string {
	return fmt.Sprintf(`{"method":%q,"path":%q%s}`, method, url, strings.Join(members, ""))
}

func putOp(path, body string) string { return op("PUT", path, `,"body":`+body) }

func tx(ops ...string) string { return `{"operations":[` + strings.Join(ops, ",") + `]}` }

// emcoPrefixes are the abbreviations in the recorded exchanges.
var emcoPrefixes = strings.NewReplacer("$CLUSTERS", adapterClusters, "$GROUPS", emcoGroupsPath, "$TRAFFIC", emcoGroupPath+"/traffic-group-intents")

// TestEMCOExchanges replays the requests in testdata/emco, and compares the responses with the recorded ones. The
// recordings are the contract with EMCO's clients, so run the test with -update only to record a new request.
//
// A line "> METHOD PATH BODY" is a request, and the following line "< STATUS BODY" is its response.
func TestEMCOExchanges(t *testing.T) {
	for _, file := range testfile.Glob(t, "testdata/emco/*.txt") {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			s := start(t)
			var transcript strings.Builder
			for line := range strings.Lines(testfile.Read(t, file)) {
				if strings.HasPrefix(line, "<") {
					continue
				}
				transcript.WriteString(line)
				if request, isRequest := strings.CutPrefix(strings.TrimSpace(line), "> "); isRequest {
					method, rest, _ := strings.Cut(request, " ")
					path, body, _ := strings.Cut(rest, " ")
					r := s.do(method, emcoPrefixes.Replace(path), body)
					fmt.Fprintln(&transcript, strings.TrimSpace(fmt.Sprint("< ", r.status, " ", contractOf(t, path, r))))
				}
			}
			golden.Check(t, file, transcript.String())
		})
	}
}

// contractOf returns the part of a response that EMCO's clients may rely on. For an error, that is the list of invalid
// fields, because the wording may change.
func contractOf(t *testing.T, path string, r reply) string {
	switch {
	case r.body == "" || path == "/v2/apply":
		return ""
	case r.status < 400:
		return encode(t, withoutAdditions(r.decoded(t)))
	}
	var p problem.Problem
	parseInto(t, r.body, &p)
	var fields []string
	for _, v := range p.Errors {
		fields = append(fields, v.Field)
	}
	return strings.Join(fields, " ")
}

// withoutAdditions removes the fields that Meshwright adds to EMCO's resources from a JSON value.
func withoutAdditions(value any) any {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			withoutAdditions(item)
		}
	case map[string]any:
		for name, member := range value {
			if withoutAdditions(member); slices.Contains([]string{"resourceVersion", "generation", "createdAt", "updatedAt", "revision", "warnings"}, name) {
				delete(value, name)
			}
		}
	}
	return value
}

// TestConcurrentEMCOClients checks that concurrent requests that add clients to one service neither fail nor
// overwrite each other.
func TestConcurrentEMCOClients(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.emcoGroup()
	var want []string
	var group sync.WaitGroup
	for i := range 50 {
		name := fmt.Sprintf("till-%02d", i)
		want = append(want, name)
		group.Go(func() {
			body := fmt.Sprintf(`{"metadata":{"name":%q},"spec":{"app":"web","appLabel":"app=%[1]s"}}`, name)
			if r := s.raw("POST", emcoServicePath+"/clients", body); r.status != 201 {
				t.Errorf("client %s: %d %s", name, r.status, r.body)
			}
		})
	}
	group.Wait()

	var clients []struct{ Metadata struct{ Name string } }
	parseInto(t, s.must(200, "GET", emcoServicePath+"/clients", "").body, &clients)
	var got []string
	for _, client := range clients {
		got = append(got, client.Metadata.Name)
	}
	diff(t, "the clients", want, got)
}

// TestEMCOSpelling writes the same service as a document and on EMCO's paths. Each side must see only its own fields.
func TestEMCOSpelling(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "PATCH", servicePath+"?confirm=true", `{"spec":{"labels":{"release":"a"}}}`, mergePatchHeader)
	read := s.must(200, "GET", adapterService, "")
	diff(t, "appLabel", "app=basket,release=a", asMap(read.member(t, "spec"))["appLabel"])
	diff(t, "the version after sending it back", read.header.Get("ETag"), s.must(200, "PUT", adapterService, read.body).header.Get("ETag"))

	s.must(200, "PUT", adapterClient, `{"metadata":{"labels":{"team":"web"}},"spec":{"app":"web","appLabel":"app=web","serviceName":"web"}}`)
	s.must(201, "PUT", adapterClient+"/access-points/keep", `{"spec":{"action":"DENY","access":["DELETE"],"url":[]}}`)
	document := s.must(200, "GET", servicePath, "")
	diff(t, "the clients", parse(t, `[{"name":"web","labels":{"app":"web"},
		"allow":[{"name":"read","methods":["GET"],"paths":["/basket/*"]}],
		"deny":[{"name":"keep","methods":["DELETE"],"emco":{"emptyLists":["url"]}}],
		"emco":{"labels":{"team":"web"},"serviceName":"web","access":"implied"}}]`), asMap(document.member(t, "spec"))["clients"])
	diff(t, "applying the document", []string{"unchanged " + servicePath}, s.must(200, "POST", "/v2/apply", document.body).effects(t))

	for label, want := range map[string]string{
		"a=b,a=c":    `/spec/appLabel "a" is specified more than once`,
		"app=a b":    `/spec/appLabel value "a b" must be at most 63 letters, digits, '-', '_' and '.', starting and ending with a letter or digit`,
		"app=basket": `/spec/appLabel service shop/production/basket describes the same service with "app=basket,release=a": use the same value`,
	} {
		body := `{"spec":{"app":"basket","appLabel":"` + label + `","serviceName":"basket","port":81,"protocol":"TCP"}}`
		diff(t, label, want, s.do("PUT", adapterServices+"/second", body).violations(t))
	}
}

// TestExportKeepsUserData moves objects with EMCO's user data to another store.
func TestExportKeepsUserData(t *testing.T) {
	s, other := start(t), start(t)
	s.emcoGroup()
	client := emcoServicePath + "/clients/web"
	s.must(201, "PUT", client, adapterClientBody)
	s.must(201, "PUT", client+"/access-points/read", storedRead)
	s.must(201, "PUT", emcoServicePath+"/routing-rules/canary", adapterCanary)
	s.must(201, "PUT", emcoTrafficPath+"/outbound-intents/pay", `{"spec":{"app":"web","externalServiceName":"pay.example.com","port":443,"protocol":"TLS"}}`)
	urls := []string{edge1, cloudsPath + "/lc", emcoGroupPath, emcoServicePath, client, client + "/access-points/read", emcoServicePath + "/routing-rules/canary", emcoTrafficPath + "/outbound-intents/pay"}
	for _, url := range urls {
		s.must(200, "PUT", url, strings.Replace(s.must(200, "GET", url, "").body, `"metadata":{`, fmt.Sprintf(`"metadata":{"userData1":%q,"userData2":"two words",`, url), 1))
	}

	other.must(200, "POST", "/v2/apply", s.must(200, "GET", "/v2/export", "").body)
	for _, url := range urls {
		got := withoutAdditions(other.must(200, "GET", url, "").decoded(t))
		diff(t, url, withoutAdditions(s.must(200, "GET", url, "").decoded(t)), got)
		delete(asMap(asMap(got)["metadata"]), "labels")
		diff(t, "the metadata of "+url, map[string]any{"name": path.Base(url), "userData1": url, "userData2": "two words"}, asMap(got)["metadata"])
	}
}
