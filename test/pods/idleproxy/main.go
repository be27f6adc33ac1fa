// Command idleproxy takes the place of Istio's proxy image, which the tests can't pull. It passes the
// probes of a sidecar or a gateway, so that injected pods become ready. It carries no call.
package main

import (
	"log"
	"net/http"
	"os"
	"time"
)

func main() {
	if len(os.Args) < 2 || os.Args[1] != "proxy" { // the init container that sets up the capture
		return
	}
	server := &http.Server{Addr: ":15021", Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), ReadHeaderTimeout: time.Minute}
	log.Fatal(server.ListenAndServe())
}
