package facts

import (
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"time"
)

// renewalTime is the time within which every proxy renews its certificate. By default, Istio's
// certificates are valid for 24 hours, and are renewed after about half of that time.
const renewalTime = 13 * time.Hour

// rootConfigMap is the ConfigMap in which istiod publishes the mesh's root certificates, so the agent reads no Secret.
type rootConfigMap struct {
	header
	Data map[string]string
}

type rootBundle struct {
	pem          string
	fingerprints []string
	writtenAt    time.Time
}

func (c rootConfigMap) summary() rootBundle {
	out := rootBundle{pem: c.Data["root-cert.pem"], fingerprints: fingerprints(c.Data["root-cert.pem"])}
	for _, write := range c.Metadata.ManagedFields {
		if write.Time.After(out.writtenAt) {
			out.writtenAt = write.Time
		}
	}
	return out
}

func (v *view) readRoots(ctx context.Context, namespace string) (rootBundle, error) {
	found, err := watched[rootConfigMap](ctx, v, "namespaces/"+namespace+"/configmaps", url.Values{
		"fieldSelector": {"metadata.name=istio-ca-root-cert"},
	})
	if err != nil {
		return rootBundle{}, err
	}
	if len(found) == 0 || len(found[0].fingerprints) == 0 {
		return rootBundle{}, errors.New("ConfigMap istio-ca-root-cert is missing or contains no certificate")
	}
	return found[0], nil
}

// rootHistory records when all of the mesh's roots were replaced at once. A proxy that was running at that
// time reconnects to istiod, but keeps its old certificate, and istiod does not show this. A rotation that
// adds the new root before it removes the old root is not a replacement.
type rootHistory struct {
	file File

	Current      []string          `json:"current"`
	Replacements []rootReplacement `json:"replacements"` // the oldest first
}

type rootReplacement struct {
	Old []string  `json:"old"`
	At  time.Time `json:"at"`
}

func loadRootHistory(file File) *rootHistory {
	h := &rootHistory{file: file}
	text, _ := file.Load()
	_ = json.Unmarshal(text, h) // without a usable file, the history begins now
	return h
}

func (h *rootHistory) update(roots rootBundle, now time.Time) error {
	var err error
	if !slices.Equal(h.Current, roots.fingerprints) {
		if len(h.Current) > 0 && !intersects(h.Current, roots.fingerprints) {
			h.Replacements = append(h.Replacements, rootReplacement{h.Current, roots.writtenAt})
		}
		h.Current = roots.fingerprints
		var text []byte
		if text, err = json.Marshal(h); err == nil {
			err = h.file.Store(text)
		}
	}
	h.Replacements = slices.DeleteFunc(h.Replacements, func(r rootReplacement) bool { return now.Sub(r.At) > renewalTime })
	return err
}

// hasOldRoot reports whether the pod's proxy still uses roots that the mesh no longer has.
func (h *rootHistory) hasOldRoot(p *pod) bool {
	if p.receivesRoots {
		return false
	}
	for _, r := range h.Replacements {
		if !p.proxyStartedAt.IsZero() && p.proxyStartedAt.Before(r.At) {
			return !intersects(r.Old, h.Current)
		}
	}
	return false
}

func intersects(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}
