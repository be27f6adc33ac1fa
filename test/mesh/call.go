package mesh

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

// patience is the limit of each wait. It is long, because the machine may be busy.
const patience = 2 * time.Minute

// NoAnswer is the status of a call that got no HTTP response.
const NoAnswer = 0

// Response is the result of a call.
type Response struct {
	Status int   // or NoAnswer
	Err    error // the reason for NoAnswer
	Header http.Header
	Body   string
	Echo   Echo // empty unless an echo server has answered
}

func (r Response) String() string {
	switch {
	case r.Err != nil:
		return "no answer: " + r.Err.Error()
	case r.Echo.Server != "":
		return fmt.Sprintf("%d from %s", r.Status, r.Echo.Server)
	}
	return fmt.Sprintf("%d %.200s", r.Status, r.Body)
}

// Client returns an HTTP client on the host. It opens a connection for each call, and follows no redirect.
// Its Transport is an [*http.Transport], which the caller may change.
func (h *Host) Client() *http.Client {
	return &http.Client{
		Transport:     &http.Transport{DialContext: h.Dial, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       20 * time.Second,
	}
}

// Call makes one HTTP call from the host. Each header is written "Name: value".
func (h *Host) Call(method, url string, headers ...string) Response {
	return Call(h.Client(), method, url, headers...)
}

// Call is like [Host.Call], with a client of the caller's.
func Call(client *http.Client, method, url string, headers ...string) Response {
	req, err := http.NewRequest(method, url, nil)
	if err != nil {
		return Response{Err: err}
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Add(name, value)
	}
	if host := req.Header.Get("Host"); host != "" {
		req.Host = host
	}
	resp, err := client.Do(req)
	if err != nil {
		return Response{Err: err}
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return Response{Err: err}
	}
	r := Response{Status: resp.StatusCode, Header: resp.Header, Body: string(body)}
	_ = json.Unmarshal(body, &r.Echo) // A proxy's own answers are plain text.
	return r
}

// Expect waits until calls from the host get a status, and returns the last response.
// NoAnswer is also the status before a name is known, so expect a call that succeeds first.
func (h *Host) Expect(t testing.TB, status int, method, url string, headers ...string) (last Response) {
	t.Helper()
	Await(t, fmt.Sprintf("%s %s to get %d", method, url, status), func() error {
		if last = h.Call(method, url, headers...); last.Status != status {
			return fmt.Errorf("it gets %v", last)
		}
		return nil
	})
	return last
}

// Await waits until check has passed three times in a row, because proxies get a change one after
// the other. The subject completes "waiting for ...".
func Await(t testing.TB, subject string, check func() error) {
	t.Helper()
	poll(t, subject, func() error {
		for range 3 {
			if err := check(); err != nil {
				return err
			}
		}
		return nil
	})
}

// poll waits until check passes.
func poll(t testing.TB, subject string, check func() error) {
	t.Helper()
	wait.Every(t, 200*time.Millisecond, patience, subject, check)
}

// get returns the body of a page on the host itself. A status other than 200 is an error.
func (h *Host) get(port int, page string) (string, error) {
	r := h.Call(http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d/%s", port, page))
	if r.Status != http.StatusOK {
		return "", fmt.Errorf("%s at port %d: %v", page, port, r)
	}
	return r.Body, nil
}
