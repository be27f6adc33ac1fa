package contextupdate

import (
	"errors"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/emco/emcotest"
)

// TestReadStage checks the stage of app context 1. Its group also tracks app context 2, but not 3. App context 4
// is tracked by another group.
func TestReadStage(t *testing.T) {
	const updated, terminated = `{"event":"Update","status":"Done"}`, `{"event":"Terminate","status":"Done"}`
	replacedBy := func(id string) string { return `{"event":"UpdateDelete","uCID":"` + id + `","status":"Done"}` }
	const updating = `{"event":"Update","status":"Pending"}`
	deletingFor := func(id string) string { return `{"event":"UpdateDelete","uCID":"` + id + `","status":"Pending"}` }
	group := emco.GroupPath("shop", "store", "v1", "prod")
	type queues map[string]string // by app context; "" if there is no queue
	_, etcd := emcotest.StartEtcd(t)
	for _, test := range []struct {
		name                string
		queues              queues
		isActive, hasStatus bool
		age                 time.Duration
		want                stage
		wantErr             bool
	}{
		{name: "installed", queues: queues{"1": updated}, age: time.Hour},
		{name: "terminated", queues: queues{"1": terminated}, want: finished},
		{name: "terminated twice", queues: queues{"1": terminated + `,{"event":"Terminate","status":"Skip"}`}, want: finished},
		{name: "termination failed", queues: queues{"1": `{"event":"Terminate","status":"Error"}`}, age: time.Hour},
		{name: "replaced", queues: queues{"1": replacedBy("2"), "2": updated}, want: finished},
		{name: "replaced twice", queues: queues{"1": replacedBy("3"), "3": replacedBy("2"), "2": updated}, want: finished},
		{name: "successor terminated", queues: queues{"1": replacedBy("3"), "3": terminated}, want: finished},
		{name: "successor pending", queues: queues{"1": replacedBy("2"), "2": updating}, want: finished},
		{name: "successor pending and not tracked", queues: queues{"1": replacedBy("3"), "3": updating}},
		{name: "successor not queued", queues: queues{"1": replacedBy("2"), "2": ""}},
		{name: "migrated", queues: queues{"1": replacedBy("4"), "4": updated}, want: finished},
		{name: "migration started", queues: queues{"1": deletingFor("4"), "4": updating}},
		{name: "migration's update pending", queues: queues{"1": replacedBy("4"), "4": updating}, want: replaced},
		{name: "migration's update failed", queues: queues{"1": replacedBy("4"), "4": `{"event":"Update","status":"Error"}`}, want: replaced},
		{name: "migration's deletion pending", queues: queues{"1": deletingFor("4"), "4": updated}, want: replaced},
		{name: "deletion pending, successor terminated", queues: queues{"1": deletingFor("4"), "4": terminated}},
		{name: "deletion pending, successor replaced", queues: queues{"1": deletingFor("3"), "3": replacedBy("2"), "2": updated}, want: replaced},
		{name: "successor not tracked", queues: queues{"1": replacedBy("3"), "3": updated}},
		{name: "old pods remain", queues: queues{"1": updated + `,{"event":"UpdateDelete","uCID":"2","status":"Pending"}`, "2": updated}, want: replaced},
		{name: "rollback pending", queues: queues{"1": replacedBy("2") + `,{"event":"Update","uCID":"2","status":"Pending"}`, "2": updated}},
		{name: "cycle", queues: queues{"1": replacedBy("2"), "2": replacedBy("1")}},
		{name: "new", queues: queues{"1": ""}, age: time.Minute},
		{name: "abandoned", queues: queues{"1": ""}, age: time.Hour, want: finished},
		{name: "status without a queue", queues: queues{"1": ""}, hasStatus: true, age: time.Hour},
		{name: "deleted", want: finished},
		{name: "lost while active", isActive: true, age: time.Hour, wantErr: true},
		{name: "unknown event", queues: queues{"1": `{"event":"Other","status":"Done"}`}, age: time.Hour},
		{name: "unreadable", queues: queues{"1": "{"}, age: time.Hour, wantErr: true},
	} {
		_, err := etcd.Delete(t.Context(), "/context/", clientv3.WithPrefix())
		put := func(key, value string) {
			_, putErr := etcd.Put(t.Context(), "/context/"+key, value)
			err = errors.Join(err, putErr)
		}
		for id, queue := range test.queues {
			version := "v1"
			if id == "4" {
				version = "v2"
			}
			put(id+"/meta/", `{"Project":"shop","CompositeApp":"store","Version":"`+version+`","DeploymentIntentGroup":"prod"}`)
			if queue != "" {
				put(id+"/rsync/AppContextEventQueue/", `{"AcQueue":[`+queue+`]}`)
			}
		}
		if test.hasStatus {
			put("1/status/", `{"Status":"Instantiated"}`)
		}
		if err != nil {
			t.Fatal(err)
		}

		isTracked := func(app *appContext) bool { return app.id != "3" }
		got, err := readStage(t.Context(), etcd, group, v1.AppContext{ID: "1", Active: test.isActive}, test.age, isTracked)
		if got != test.want || (err != nil) != test.wantErr {
			t.Errorf("%s: got stage %d and error %v, want %d", test.name, got, err, test.want)
		}
	}
}
