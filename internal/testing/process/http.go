package process

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// Response is an HTTP response with its whole body.
type Response struct {
	Status int
	Header http.Header
	Body   string
}

// Send sends a request, with headers given as "Name: value", and reads the response.
func Send(ctx context.Context, client *http.Client, method, url, body string, headers ...string) (Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return Response{}, err
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Set(name, value)
	}
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host)
	resp, err := client.Do(req)
	if err != nil {
		return Response{}, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return Response{resp.StatusCode, resp.Header, string(text)}, err
}

// MustSend is like [Send], and fails the test if there is no response.
func MustSend(t testing.TB, client *http.Client, method, url, body string, headers ...string) Response {
	t.Helper()
	r, err := Send(t.Context(), client, method, url, body, headers...)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Get returns the body of a page that a process serves. A status other than 200 is an error,
// which is returned with the body.
func Get(url string) (string, error) {
	r, err := Send(context.Background(), &http.Client{Timeout: 10 * time.Second}, http.MethodGet, url, "")
	if err == nil && r.Status != http.StatusOK {
		err = fmt.Errorf("%s answers %d %s: %s", url, r.Status, http.StatusText(r.Status), r.Body)
	}
	return r.Body, err
}

// GetJSON is like [Get], but decodes the body into the pointer into.
func GetJSON(url string, into any) error {
	body, err := Get(url)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(body), into)
}
