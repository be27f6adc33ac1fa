package process

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Get returns the body of a page that a process serves. A status other than 200 is an error,
// which is returned with the body.
func Get(url string) (string, error) {
	client := http.Client{Timeout: 10 * time.Second}
	resp, err := client.Get(url)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s answers %s: %s", url, resp.Status, body)
	}
	return string(body), err
}

// GetJSON is like [Get], and decodes the body into a pointer.
func GetJSON(url string, into any) error {
	body, err := Get(url)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(body), into)
}
