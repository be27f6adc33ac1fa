package clustercmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/server/agent/installer"
)

// bundleSource fetches a cluster's bundles from the hub.
type bundleSource struct {
	config        client.Config
	cluster       intent.Path
	configuration string       // the file with the cluster record, or ""
	verifyKey     string       // the file with the public key that verifies bundles, or ""
	confirm       bool         // send the record even if it leaves pods without an authorization policy
	warn          func(string) // called with each warning about the record or the bundle

	client   atomic.Pointer[client.Client] // nil before the first request and after a failure
	sent     string                        // the record that was last sent to the hub
	timeline string                        // the timeline ID of the last bundle
}

// holdTime is slightly longer than the hub keeps a watch request open.
const holdTime = 90 * time.Second

func newBundleSource(conn *cli.Connection, cluster string, o installOptions) (*bundleSource, error) {
	if _, err := conn.Open(); err != nil { // validates the flags
		return nil, err
	}
	config, err := conn.Config()
	if err != nil {
		return nil, err
	}
	provider, name, _ := strings.Cut(cluster, "/")
	s := &bundleSource{config: config, cluster: intent.ClusterPath(provider, name), verifyKey: o.verifyKey, confirm: o.confirm}
	if s.verifyKey != "" {
		if _, err := readVerifyKey(s.verifyKey); err != nil {
			return nil, cli.Usagef("%w", err)
		}
	}
	s.config.Timeout += holdTime
	if !o.once {
		s.config.OnWrite = nil // A continuously running installer must log only JSON lines.
	}
	if !o.dryRun {
		s.configuration = o.configuration
	}
	if _, err := s.readConfiguration(); err != nil {
		return nil, cli.Usagef("%w", err)
	}
	return s, nil
}

// send sends a request. After a failure, the next request rereads the token and certificate files, because they
// may have been renewed. If the hub rejects a credential that it accepted before, send rereads the files and
// retries immediately.
func (s *bundleSource) send(ctx context.Context, r client.Request) (*http.Response, error) {
	for c := s.client.Load(); ; c = nil {
		isNew := c == nil
		if isNew {
			var err error
			if c, err = client.New(s.config); err != nil {
				return nil, err
			}
			if replaced := s.client.Swap(c); replaced != nil {
				replaced.Close()
			}
		}
		resp, err := c.Send(ctx, r)
		if err == nil || client.HasStatus(err, http.StatusNotModified) {
			return resp, err
		}
		c.Close()
		s.client.CompareAndSwap(c, nil)
		if isNew || !client.HasStatus(err, http.StatusUnauthorized) {
			return nil, err
		}
	}
}

// Fetch implements [installer.Source]. It also sends the cluster record if the record has changed.
func (s *bundleSource) Fetch(ctx context.Context, etag string) (*installer.Bundle, error) {
	configuration, err := s.readConfiguration()
	if err != nil {
		return nil, err
	}
	r := client.Request{Method: http.MethodGet, Path: s.cluster.URL() + "/bundle", Query: url.Values{}}
	switch {
	case configuration != s.sent:
		r.Method = http.MethodPost
		r.Body = []byte(configuration)
		if s.confirm {
			r.Query.Set("confirm", "true")
		}
	case etag != "":
		r.Query.Set("etag", etag)
		r.Query.Set("timeline", s.timeline)
		r.Query.Set("watch", "true")
	}
	resp, err := s.send(ctx, r)
	// The hub has too many open watches, but may still answer a plain request.
	if client.HasStatus(err, http.StatusTooManyRequests) && r.Query.Has("watch") {
		r.Query.Del("watch")
		if now, nowErr := s.send(ctx, r); nowErr == nil {
			resp = now
			err = nil
		}
	}
	switch {
	case client.HasStatus(err, http.StatusNotModified):
		return nil, nil
	case client.IsNotFound(err):
		s.sent = "" // the store may be new, so register again; the hub rejects that if the cluster was deleted
	}
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	bundle, err := readBundle(resp, s.verifyKey, s.cluster.ClusterName())
	if err != nil {
		return nil, fmt.Errorf("read the bundle from %s: %w", s.config.Server, err)
	}
	for _, text := range warningsOf(resp) {
		s.warn(text)
	}
	s.sent = configuration
	s.timeline = bundle.Position.Timeline.ID
	return bundle, nil
}

// warningsOf returns the texts of a response's Warning headers.
func warningsOf(resp *http.Response) (texts []string) {
	for _, header := range resp.Header.Values("Warning") {
		if text, err := strconv.Unquote(strings.TrimPrefix(header, "299 - ")); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

// readConfiguration returns the cluster record as JSON, or "" if no file is configured.
func (s *bundleSource) readConfiguration() (string, error) {
	if s.configuration == "" {
		return "", nil
	}
	text, err := os.ReadFile(s.configuration)
	if err != nil {
		return "", fmt.Errorf("--cluster-configuration: %w", err)
	}
	record, err := yaml.YAMLToJSON(text)
	if err != nil {
		return "", fmt.Errorf("--cluster-configuration %s: %w", s.configuration, err)
	}
	if string(record) == "null" {
		return "", fmt.Errorf("--cluster-configuration: %s is empty", s.configuration)
	}
	return string(record), nil
}

// readBundle reads a bundle from resp. It rejects a response that may have come from a proxy instead of the
// hub. If verifyKey is set, it accepts only a bundle that was signed for cluster with that key.
func readBundle(resp *http.Response, verifyKey, cluster string) (*installer.Bundle, error) {
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	if verifyKey != "" {
		if err := verifyDelivery(verifyKey, cluster, resp, text); err != nil {
			return nil, err
		}
	}
	var list struct {
		Kind  string           `json:"kind"`
		Items []map[string]any `json:"items"`
	}
	if err := json.Unmarshal(text, &list); err != nil {
		return nil, err
	}
	b := &installer.Bundle{ETag: strings.Trim(strings.TrimPrefix(resp.Header.Get("ETag"), "W/"), `"`)}
	b.Position, err = timeline.ParsePosition(resp.Header.Get("Meshwright-Position"))
	if err != nil || list.Kind != "List" || b.ETag == "" {
		return nil, errors.New("the response is not a List with ETag and Meshwright-Position headers; check whether a proxy removes the headers")
	}
	for _, item := range list.Items {
		b.Objects = append(b.Objects, &unstructured.Unstructured{Object: item})
	}
	return b, nil
}

// maxReported limits the number of objects in one report, to stay within the hub's request size limit. Failed
// objects are reported first.
const maxReported = 2000

// Report implements [installer.Source].
func (s *bundleSource) Report(ctx context.Context, b *installer.Bundle, results []installer.Result, repairs []intent.Repair) error {
	states := map[installer.Effect]string{
		installer.Failed:   "Failed",
		installer.Pending:  "Failed",
		installer.Deleted:  "Deleted",
		installer.Released: "Deleted",
	}
	objects := []response.ReportedObject{}
	for _, r := range results {
		objects = append(objects, response.ReportedObject{FailedObject: r.Object(), State: cmp.Or(states[r.Effect], "Applied")})
	}
	slices.SortStableFunc(objects, func(a, b response.ReportedObject) int { return strings.Compare(b.State, a.State) })
	body, err := json.Marshal(response.BundleReport{
		Revision: b.Position.Revision,
		Hash:     b.ETag,
		Objects:  objects[:min(len(objects), maxReported)],
		Repairs:  repairs,
	})
	if err != nil {
		return err
	}
	resp, err := s.send(ctx, client.Request{Method: http.MethodPost, Path: s.cluster.URL() + "/reports", Body: body})
	if err == nil {
		resp.Body.Close()
	}
	return err
}
