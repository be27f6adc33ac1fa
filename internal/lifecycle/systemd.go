package lifecycle

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// NotifySystemd notifies systemd when this process becomes ready and when it stops, and sends watchdog
// keepalives in between. Before each keepalive, it probes healthURL, like a Kubernetes liveness probe. It does
// nothing unless the process was started by a unit with Type=notify.
func NotifySystemd(ctx context.Context, ready <-chan struct{}, healthURL string, log *slog.Logger) error {
	if os.Getenv("NOTIFY_SOCKET") == "" {
		return nil
	}
	send := func(state string) {
		if _, err := daemon.SdNotify(false, state); err != nil {
			log.Warn("failed to notify systemd", "state", state, "error", err.Error())
		}
	}
	defer send(daemon.SdNotifyStopping)
	select {
	case <-ready:
	case <-ctx.Done():
		return nil
	}
	send(daemon.SdNotifyReady)
	// systemd restarts the process if it receives no keepalive for this long.
	patience, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn("ignoring systemd's watchdog", "error", err.Error())
	}
	if patience == 0 {
		<-ctx.Done()
		return nil
	}
	tick := time.NewTicker(patience / 4)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if isAlive(ctx, healthURL, patience/4) {
				send(daemon.SdNotifyWatchdog)
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// isAlive reports whether healthURL responds with 200 OK within timeout.
func isAlive(ctx context.Context, healthURL string, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, healthURL, nil)
	if err != nil {
		return false
	}
	// Skip verification, because the certificate is not issued for this address.
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	resp, err := client.Do(req)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}
