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

// NotifySystemd tells systemd when this process becomes ready, that it is alive, and when it
// stops. To know that the process is alive, it asks healthURL, as Kubernetes does with its
// probes. It does nothing unless a unit with Type=notify has started this process.
func NotifySystemd(ctx context.Context, ready <-chan struct{}, healthURL string, log *slog.Logger) error {
	if os.Getenv("NOTIFY_SOCKET") == "" {
		return nil
	}
	send := func(state string) {
		if _, err := daemon.SdNotify(false, state); err != nil {
			log.Warn("systemd can't be told how this process is", "state", state, "error", err.Error())
		}
	}
	defer send(daemon.SdNotifyStopping)
	select {
	case <-ready:
	case <-ctx.Done():
		return nil
	}
	send(daemon.SdNotifyReady)
	// systemd restarts the process when it hears nothing for this long.
	patience, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn("systemd's watchdog is ignored", "error", err.Error())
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

// isAlive reports whether a URL answers in time that this process is alive.
func isAlive(ctx context.Context, healthURL string, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, healthURL, nil)
	if err != nil {
		return false
	}
	// The certificate is for other names than this address.
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	resp, err := client.Do(req)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}
