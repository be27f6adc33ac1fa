package client

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/timeline"
)

// Bundle holds all objects that a resource installer must apply to a cluster.
type Bundle struct {
	// Objects are Kubernetes manifests, in the order in which they must be applied. Afterward, the installer must delete the objects of
	// earlier bundles that are missing here, because a leftover policy keeps admitting a revoked client.
	Objects  []map[string]any
	Version  BundleVersion
	Warnings []string // about [BundleOptions.Record]
}

// BundleVersion identifies a bundle, and its position in the hub's history. Store it as JSON, so that it survives a restart.
type BundleVersion struct {
	ETag     string            `json:"etag"`
	Digest   string            `json:"digest"` // the SHA-256 of the body, which the signatures cover, unlike the ETag
	Position timeline.Position `json:"position"`
}

// BundleOptions are the optional arguments of [Client.Bundle].
type BundleOptions struct {
	// Wait holds the request until the bundle differs from the last one, or for about a minute. That minute is added to the timeout.
	Wait bool
	// VerifyKeys, if it is not nil, refuses a bundle that fails [VerifyDelivery]. List two keys while the hub's key is rotated.
	VerifyKeys []ed25519.PublicKey

	// Record, if it is not nil, first registers or updates the cluster. It is a Cluster document in JSON, and is applied as a merge patch.
	// Wait is then ignored.
	Record []byte
	// Confirm stores the Record even if that leaves pods without an authorization policy.
	Confirm bool
}

// ErrPaused matches a [StaleBundleError] that no retry ends, because the hub has lost writes or is another hub. It lasts until an admin
// has repeated the lost writes, or has checked the bundle and reset the installer's last version. Report it as a failure of kind
// [intent.BundleKind], so that the cluster's status shows it.
var ErrPaused = errors.New("updates are paused")

// StaleBundleError means that a bundle may undo a revocation. Unless the error matches [ErrPaused], the node is behind or was replaced,
// and a later request may succeed.
type StaleBundleError struct {
	Bundle *Bundle // for inspection
	reason error
}

func (e *StaleBundleError) Error() string {
	return "the bundle is refused, because " + e.reason.Error()
}
func (e *StaleBundleError) Unwrap() error { return e.reason }

// Is lets [errors.Is] find [ErrPaused].
func (e *StaleBundleError) Is(target error) bool {
	return target == ErrPaused && errors.As(e.reason, new(timeline.PauseError))
}

// Bundle returns the current bundle of a cluster, whose path [ClusterPath] returns. last is the version of the bundle that the caller
// received most recently, or zero on a new cluster. With [BundleOptions.Wait], the result is nil if the bundle has not changed.
//
// If the bundle's history does not include last, the error is a *[StaleBundleError].
func (c *Client) Bundle(ctx context.Context, cluster intent.Path, last BundleVersion, o BundleOptions) (*Bundle, error) {
	r := Request{Method: http.MethodGet, Path: cluster.URL() + "/bundle"}
	switch {
	case o.Record != nil:
		r.Method = http.MethodPost
		r.Body = o.Record
		r.Query = url.Values{"confirm": {strconv.FormatBool(o.Confirm)}}
	case o.Wait && last.ETag != "":
		r.Query = url.Values{"watch": {"true"}, "etag": {last.ETag}, "timeline": {last.Position.Timeline.ID}}
		r.isLongPoll = true
	}

	resp, err := c.poll(ctx, r) //nolint:bodyclose // readBody closes it
	if err != nil {
		return nil, err
	}
	body, err := c.readBody(ctx, r, resp)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusNotModified {
		// Access may have been granted and revoked since last. The caller then needs the new position, and only a whole bundle is signed.
		if now, _ := timeline.ParsePosition(resp.Header.Get("Meshwright-Position")); now.Changed > last.Position.Revision {
			return c.Bundle(ctx, cluster, last, BundleOptions{VerifyKeys: o.VerifyKeys})
		}
		return nil, nil
	}

	b, err := parseBundle(resp.Header, body, cluster, o.VerifyKeys)
	if err != nil {
		return nil, fmt.Errorf("read the bundle from %s: %w", c.base, err)
	}

	effect := timeline.Changes
	if b.Version.Digest == last.Digest {
		effect = timeline.ChangesNothing
	} else if len(b.Objects) == 0 {
		effect = timeline.Empties
	}
	if err := timeline.Decide(last.Position, b.Version.Position, effect); err != nil {
		return nil, &StaleBundleError{b, err}
	}
	return b, nil
}

// poll sends r. A hub with too many long polls may still answer a plain request. If that request finds no change, poll returns the first
// error, so that the caller backs off.
func (c *Client) poll(ctx context.Context, r Request) (*http.Response, error) {
	resp, err := c.Send(ctx, r)
	if r.isLongPoll && HasStatus(err, http.StatusTooManyRequests) {
		r.Query.Del("watch")
		r.isLongPoll = false
		if changed, err := c.Send(ctx, r); err == nil {
			return changed, nil
		}
	}
	return resp, err
}

// parseBundle rejects a response that may have come from a proxy instead of the hub. keys may be nil.
func parseBundle(h http.Header, body []byte, cluster intent.Path, keys []ed25519.PublicKey) (*Bundle, error) {
	if keys != nil {
		if err := VerifyDelivery(keys, cluster, h, body); err != nil {
			return nil, err
		}
	}
	var list struct {
		Kind  string           `json:"kind"`
		Items []map[string]any `json:"items"`
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, err
	}

	etag := strings.Trim(strings.TrimPrefix(h.Get("ETag"), "W/"), `"`)
	position, err := timeline.ParsePosition(h.Get("Meshwright-Position"))
	if err != nil || list.Kind != "List" || etag == "" {
		return nil, errors.New("the response is not a List with ETag and Meshwright-Position headers; check whether a proxy removes the headers")
	}
	version := BundleVersion{ETag: etag, Digest: fmt.Sprintf("%x", sha256.Sum256(body)), Position: position}
	return &Bundle{Objects: list.Items, Version: version, Warnings: Warnings(h)}, nil
}

// Warnings returns the texts of a response's Warning headers.
func Warnings(h http.Header) (texts []string) {
	for _, header := range h.Values("Warning") {
		if text, err := strconv.Unquote(strings.TrimPrefix(header, "299 - ")); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

// maxReported limits the number of objects in one report, to stay within the hub's request size limit even with long messages.
const maxReported = 250

// ReportBundle tells the hub that a bundle was applied, apart from the objects that failed. The cluster's status and rollouts depend on
// this report. repairs are optional; see [response.BundleReport].
func (c *Client) ReportBundle(
	ctx context.Context,
	cluster intent.Path,
	applied BundleVersion,
	failed []intent.FailedObject,
	repairs ...intent.Repair,
) error {
	report := response.BundleReport{Revision: applied.Position.Revision, Hash: applied.ETag, Repairs: repairs}
	for _, o := range failed[:min(len(failed), maxReported)] {
		o.Sanitize()
		report.Objects = append(report.Objects, response.ReportedObject{FailedObject: o, State: "Failed"})
	}
	body, err := json.Marshal(report)
	if err != nil {
		return err
	}
	_, err = c.Do(ctx, Request{Method: http.MethodPost, Path: cluster.URL() + "/reports", Body: body})
	return err
}
