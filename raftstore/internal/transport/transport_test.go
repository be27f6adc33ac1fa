package transport

import (
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/network"
	"github.com/meshwright/meshwright/internal/testing/process"
)

// serve starts a transport on loopback, with a handler that counts the requests that the transport accepts.
func serve(t *testing.T, node, store string) (tr *Transport, log *process.Log, requests *int) {
	t.Helper()
	log, requests = &process.Log{}, new(int)
	tr, err := Listen(Config{
		NodeID: raft.ServerID(node), StoreID: store, ListenAddr: "127.0.0.1:0", Network: network.TCP,
		Logger: slog.New(slog.NewTextHandler(log, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := tr.Close(); err != nil {
			t.Error(err)
		}
	})
	tr.Handle("GET /status", func(http.ResponseWriter, *http.Request) { *requests++ })
	tr.HandleMembers("POST /proposals", func(http.ResponseWriter, *http.Request) { *requests++ })
	tr.Serve()
	return tr, log, requests
}

// TestRefuseRequests sends requests that come from outside the store, are addressed to another node, or use
// another protocol version. The response and the log must name the mismatch.
func TestRefuseRequests(t *testing.T) {
	tr, log, requests := serve(t, "a", "store-a")
	for name, tc := range map[string]struct {
		method, path, header, value string
		status                      int
		reason                      string
	}{
		"stream of another store":   {"GET", "/raft", storeHeader, "other", http.StatusForbidden, "belongs to store"},
		"request of another store":  {"POST", "/proposals", storeHeader, "other", http.StatusForbidden, "belongs to store"},
		"request without a store":   {"POST", "/proposals", storeHeader, "", http.StatusForbidden, "belongs to store"},
		"request for another node":  {"GET", "/raft", receiverHeader, "other", http.StatusMisdirectedRequest, "not node other"},
		"another protocol version":  {"GET", "/status", protocolHeader, "9", http.StatusNotImplemented, "uses version " + protocolVersion},
		"stream without an upgrade": {"GET", "/raft", "", "", http.StatusBadRequest, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := tr.newRequest(t.Context(), tc.method, tr.Address, tc.path, nil)
			if err != nil {
				t.Fatal(err)
			}
			if tc.header != "" {
				r.Header.Set(tc.header, tc.value)
			}
			resp, err := tr.client.RoundTrip(r)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			text, err := io.ReadAll(resp.Body)
			if err != nil {
				t.Fatal(err)
			}
			if resp.StatusCode != tc.status || !strings.Contains(string(text), tc.reason) || !strings.Contains(log.String(), tc.reason) {
				t.Errorf("%d %s; want %d and %q, which the log has, too:\n%s", resp.StatusCode, text, tc.status, tc.reason, log)
			}
		})
	}
	if *requests > 0 {
		t.Errorf("%d requests were let through", *requests)
	}
	other, _, _ := serve(t, "b", "store-b")
	if conn, err := other.Dial(tr.Address, time.Second); err == nil || !strings.Contains(err.Error(), "belongs to store") {
		t.Errorf("a stream from a member of another store: %v, %v", conn, err)
	}
}

// TestRefuseBrowsers sends requests that a malicious web page could make a browser send: with arbitrary
// headers, but over HTTP/1 and without an upgrade.
func TestRefuseBrowsers(t *testing.T) {
	tr, _, requests := serve(t, "a", "store-a")
	for _, tc := range []struct{ method, path string }{{"GET", "/status"}, {"POST", "/proposals"}, {"GET", "/raft"}} {
		r, err := tr.newRequest(t.Context(), tc.method, tr.Address, tc.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = "page.example"
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusHTTPVersionNotSupported {
			t.Errorf("%s %s: %s", tc.method, tc.path, resp.Status)
		}
	}
	if *requests > 0 {
		t.Errorf("%d requests were let through", *requests)
	}
}
