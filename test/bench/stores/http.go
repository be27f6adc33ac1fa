package stores

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
)

// newClient returns a client that keeps a connection for each writer.
func newClient() *http.Client {
	return &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: slices.Max(allWriters)}}
}

// post sends a JSON document, and returns an error for any status but one.
func post(ctx context.Context, client *http.Client, url, body string, want int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	answer, err := client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != want {
		err = fmt.Errorf("status %d: %s", answer.StatusCode, text)
	}
	return err
}
