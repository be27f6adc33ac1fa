package installer

import (
	"fmt"
	"net/http"
)

// Probes returns the handler of /healthz and /readyz. The installer is ready once Run has
// applied a bundle, and stays so while Meshwright can't be reached. The answers name no
// reason, because anybody may ask: the log has it.
func (i *Installer) Probes() http.Handler {
	answer := func(w http.ResponseWriter, status int, body string) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		fmt.Fprintln(w, body)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, http.StatusOK, `{"status":"alive"}`)
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if !i.hasApplied.Load() {
			answer(w, http.StatusServiceUnavailable, `{"status":"not ready","detail":"no bundle has been applied yet: the log says why"}`)
			return
		}
		answer(w, http.StatusOK, `{"status":"ready"}`)
	})
	return mux
}
