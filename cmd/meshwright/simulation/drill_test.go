package simulation

import (
	"bytes"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/warning"
)

const successorWarning = "an agent reports that a restored or recovered store has replaced this store, so this write may not reach all clusters: " +
	"see `meshwright help tasks/troubleshooting#the-store-may-have-been-replaced`"

// drill restores a backup on a second hub, and checks it with a spare agent. The spare agent later connects to
// the production hub, which must keep delivering writes, and must warn only until that agent is gone.
func (w *world) drill() {
	production, second := w.hub(), w.newHub(w.newDir())
	second.start()
	id := second.send("HEAD", "/v2/backup", nil).require().header.Get("Meshwright-Store")
	second.send("POST", "/v2/backup?confirm=true&store="+id, production.send("GET", "/v2/backup", nil).require().body).require()

	spare := w.newCluster(0)
	defer spare.stop()
	spare.config.Token = second.newToken(spare)
	spare.hubAddrs.Store(&[]string{second.config.XDSTLSAddr})
	spare.start()
	time.Sleep(time.Minute)
	second.stop()
	w.hubs = []*hub{production}
	production.checkSuccessorReport("0")

	w.notef("the spare agent reaches production")
	spare.hubAddrs.Store(&[]string{production.config.XDSTLSAddr})
	time.Sleep(15 * time.Minute)
	production.checkSuccessorReport("1", successorWarning)
	w.submit("revoke", production.intents.with(write{remove: rules{{0, clients[0]}: true}}), "")
	w.settle()

	w.notef("the spare agent stops")
	spare.stop()
	time.Sleep(11 * time.Minute)
	production.checkSuccessorReport("0")
}

// checkSuccessorReport checks the value of meshwright_xds_successor_reported, and the warnings that a write
// returns.
func (h *hub) checkSuccessorReport(value string, warnings ...string) {
	metric := "meshwright_xds_successor_reported " + value
	if !bytes.Contains(h.send("GET", "/metrics", nil).require().body, []byte("\n"+metric+"\n")) {
		failf("the metrics do not contain %q", metric)
	}
	var got struct{ Warnings []warning.Warning }
	h.send("PUT", "/v2/clusters/other", object{"spec": object{}}).decode(&got)
	if !slices.Equal(warning.Strings(got.Warnings), warnings) {
		failf("a write has the warnings %q, want %q", got.Warnings, warnings)
	}
}
