package contextupdate

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

func TestDeletedRegistration(t *testing.T) {
	var isRegistered, isDown atomic.Bool
	emco := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isDown.Load() {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		isRegistered.Store(r.Method == http.MethodPut && r.URL.Path == "/v2/controllers/dtc")
	}))
	t.Cleanup(emco.Close)
	reporter := lifecycle.New(lifecycle.Config{
		Observers:  []lifecycle.Observer{&Registration{URL: emco.URL, Controller: "dtc", Addr: "hub:9018", Interval: time.Millisecond}},
		Generators: func() []string { return nil }, Revision: func() uint64 { return 1 },
		Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(), StopTimeout: time.Minute,
	})
	ready := make(chan struct{})
	close(ready)
	background.Run(t, func(ctx context.Context) error { return reporter.Run(ctx, ready) })

	wait.True(t, "the controller is registered", isRegistered.Load)
	isRegistered.Store(false)
	wait.True(t, "the controller is registered again", isRegistered.Load)
	isDown.Store(true)
	wait.True(t, "the status shows the failure", func() bool { return !reporter.Reports()[0].Taken })
}
