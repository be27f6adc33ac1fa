package facts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"k8s.io/client-go/rest"
)

const (
	requestTimeout = 30 * time.Second
	pageSize       = "250"
	maxPageBytes   = 256 << 20
)

// apiServer reads Kubernetes objects. Unlike client-go, it decodes one object of a list
// at a time, and only the fields that the caller declares. A page of pods has megabytes.
type apiServer struct {
	client *http.Client
	url    *url.URL

	watches map[string]*watch // by path and query
}

func newAPIServer(config *rest.Config) (*apiServer, error) {
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	base, _, err := rest.DefaultServerUrlFor(config)
	return &apiServer{client: client, url: base, watches: map[string]*watch{}}, err
}

// read gets path, which is relative to /api/v1 unless it starts with a slash, and passes the response body to decode.
func (s *apiServer) read(
	ctx context.Context,
	path string,
	query url.Values,
	timeout time.Duration,
	decode func(*json.Decoder) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	u := s.url.JoinPath("api/v1", path)
	if strings.HasPrefix(path, "/") {
		u = s.url.JoinPath(path)
	}
	u.RawQuery = query.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return err
	}
	req.Header.Set("Accept-Encoding", "identity") // inside a cluster, compression costs more than it saves
	resp, err := s.client.Do(req)
	if err != nil {
		return errors.Unwrap(err) // without the URL, which differs between attempts
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
		err = decode(json.NewDecoder(io.LimitReader(resp.Body, maxPageBytes)))
	case http.StatusForbidden:
		err = errors.New("access is forbidden: grant the agent the ClusterRole from its chart")
	default:
		err = errors.New(resp.Status)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

type listMetadata struct{ Continue, ResourceVersion string }

// list calls visit for each object of a collection, and returns the version from which a watch can continue.
func list[T any](ctx context.Context, s *apiServer, path string, selectors url.Values, visit func(*T)) (version string, err error) {
	query := url.Values{"limit": {pageSize}}
	maps.Copy(query, selectors)
	for {
		var page listMetadata
		err := s.read(ctx, path, query, requestTimeout, func(d *json.Decoder) (err error) {
			page, err = decodePage(d, visit)
			return err
		})
		if err != nil || page.Continue == "" {
			return page.ResourceVersion, err
		}
		query.Set("continue", page.Continue)
	}
}

// decodePage visits the items of a list, and returns its metadata.
func decodePage[T any](d *json.Decoder, visit func(*T)) (metadata listMetadata, err error) {
	if _, err := d.Token(); err != nil {
		return metadata, err
	}
	for d.More() {
		name, err := d.Token()
		switch {
		case err != nil:
		case name == "metadata":
			err = d.Decode(&metadata)
		case name == "items":
			err = decodeItems(d, visit)
		default:
			err = d.Decode(&json.RawMessage{})
		}
		if err != nil {
			return metadata, err
		}
	}
	_, err = d.Token() // the page is incomplete without the closing brace
	return metadata, err
}

func decodeItems[T any](d *json.Decoder, visit func(*T)) error {
	if start, err := d.Token(); err != nil || start == nil {
		return err
	}
	for d.More() {
		var item T
		if err := d.Decode(&item); err != nil {
			return err
		}
		visit(&item)
	}
	_, err := d.Token()
	return err
}
