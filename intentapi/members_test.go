package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/raftstore"
)

// TestMembers adds a node, makes it a voter, and removes it.
func TestMembers(t *testing.T) {
	s := start(t)
	config := raftstore.DefaultConfig()
	config.Dir, config.Join, config.ReadReplica = t.TempDir(), []string{"127.0.0.1:1"}, true // no member listens at this address
	guest, err := raftstore.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := guest.Close(); err != nil {
			t.Error(err)
		}
	})
	invite := `{"address":"` + guest.Address() + `"}`
	invited := s.must(201, "POST", "/v2/members", invite).decoded(t).(map[string]any)
	member := "/v2/members/" + invited["id"].(string)
	if err := guest.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.must(204, "POST", member+"/promote", "")
	roles := map[string]any{}
	for _, m := range s.must(200, "GET", "/v2/members", "").items(t) {
		m := m.(map[string]any)
		roles[m["address"].(string)] = m["role"]
	}
	diff(t, "roles", map[string]any{s.store.Address(): string(intent.Voter), guest.Address(): string(intent.Voter)}, roles)
	s.must(204, "DELETE", member, "")
	if err := <-guest.Failed(); err != raftstore.ErrRemoved {
		t.Errorf("the node that was removed failed with %v", err)
	}
	s.must(404, "DELETE", member, "")
	s.must(404, "POST", member+"/promote", "")
	s.must(409, "DELETE", "/v2/members/"+s.must(200, "GET", "/v2/members", "").items(t)[0].(map[string]any)["id"].(string), "")
	s.must(400, "POST", "/v2/members", `{}`)
	diff(t, "events of the audit", 3, strings.Count(s.log.String(), `"msg":"audit"`))
}
