package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"time"
)

// listenPprof serves Go profiles. It omits the cmdline endpoint, because the command line may contain a
// password.
func (n *Node) listenPprof() error {
	if n.config.PprofAddr == "" {
		return nil
	}
	lis, err := net.Listen("tcp", n.config.PprofAddr)
	if err != nil {
		return fmt.Errorf("--pprof-addr: %w", err)
	}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /debug/pprof/", pprof.Index)
	routes.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	routes.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	srv := &http.Server{Handler: routes, ReadHeaderTimeout: 10 * time.Second}
	go func() {
		if err := srv.Serve(lis); !errors.Is(err, http.ErrServerClosed) {
			n.fail(fmt.Errorf("serve profiles: %w", err))
		}
	}()
	n.onStop(func(context.Context) error { return srv.Close() })
	return nil
}
