package intentapi_test

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

const guestBody = `{"metadata":{"name":"guest"},"spec":{"app":"web","appLabel":"app=guest","namespaces":[],"cidrs":[]}}`

func replaceService(children string) string {
	return op("PUT", servicePath, `,"body":`+serviceBody+`,"children":[`+children+`]`)
}

// effects returns the effect and path of each result of a transaction.
func (r reply) effects(t *testing.T) (out []string) {
	var done response.Transaction
	parseInto(t, r.body, &done)
	for _, result := range done.Results {
		out = append(out, string(result.Effect)+" "+string(result.Path))
	}
	return out
}

func TestUnlistedChildrenAreDeleted(t *testing.T) {
	s := start(t)
	s.fleet()
	keep := tx(replaceService(`"clients/web","clients/web/access-points/read"`))
	diff(t, "all are listed", []string{"unchanged " + servicePath}, s.must(200, "POST", "/v2/transactions", keep).effects(t))

	before := s.store.State().Revision()
	replace := tx(replaceService(""), op("PUT", servicePath+"/clients/guest", `,"body":`+guestBody))
	diff(t, "none is listed", []string{"unchanged " + servicePath, "created " + servicePath + "/clients/guest", "deleted " + accessPath, "deleted " + clientPath},
		s.must(200, "POST", "/v2/transactions?confirm=true", replace, "Idempotency-Key: k").effects(t))
	diff(t, "revision", before+1, s.store.State().Revision())

	s.must(201, "PUT", clientPath, `{"metadata":{"name":"web"},"spec":{"app":"web","appLabel":"app=web","namespaces":[],"cidrs":[]}}`)
	diff(t, "a repeated request", []string{"unchanged " + servicePath, "created " + servicePath + "/clients/guest"},
		s.must(200, "POST", "/v2/transactions?confirm=true", replace, "Idempotency-Key: k").effects(t))
	s.must(200, "GET", clientPath, "")

	for _, wrong := range []string{replaceService(`""`), replaceService(`"../x"`), op("DELETE", servicePath, `,"children":[]`), op("PUT", tgPath, `,"body":{"metadata":{"name":"traffic"}},"children":[]`)} {
		s.must(400, "POST", "/v2/transactions", tx(wrong))
	}
}

// TestReplacementMissesNoChild sends the replacement to a node that has not seen the latest client.
func TestReplacementMissesNoChild(t *testing.T) {
	store := &faultyStore{}
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = store })
	s.fleet()
	behind := s.store.State()
	s.must(201, "PUT", servicePath+"/clients/guest", guestBody)
	store.paused.Store(behind)
	diff(t, "effects", []string{"unchanged " + servicePath, "deleted " + servicePath + "/clients/guest"},
		s.must(200, "POST", "/v2/transactions?confirm=true", tx(replaceService(`"clients/web","clients/web/access-points/read"`))).effects(t))
}

// TestFullTransactionDeletesChildren checks that the deletions do not count against the operations of the request.
func TestFullTransactionDeletesChildren(t *testing.T) {
	s := start(t)
	s.fleet()
	ops := []string{replaceService("")}
	for i := 1; i < intent.MaxOps; i++ {
		ops = append(ops, op("PUT", fmt.Sprint(groupPath, "/traffic-group-intents/t", i), fmt.Sprintf(`,"body":{"metadata":{"name":"t%d"}}`, i)))
	}
	diff(t, "deletions", []string{"deleted " + accessPath, "deleted " + clientPath}, s.must(200, "POST", "/v2/transactions?confirm=true", tx(ops...)).effects(t)[intent.MaxOps:])
}
