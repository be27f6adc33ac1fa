package istiod

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
)

// Proxy is a proxy that is connected to an istiod.
type Proxy struct {
	Istiod string `json:"-"`          // host:port
	ID     string `json:"proxy"`      // POD.NAMESPACE
	Type   string `json:"proxy_type"` // sidecar, router, waypoint or ztunnel
}

// IsZtunnel reports whether the proxy is a ztunnel, which has no Envoy configuration.
func (p Proxy) IsZtunnel() bool { return p.Type == "ztunnel" }

// Namespace returns the namespace of the proxy's pod.
func (p Proxy) Namespace() string { return p.ID[strings.LastIndexByte(p.ID, '.')+1:] }

// ListProxies returns the proxies of all istiods. It returns an error if any istiod does not respond.
func (r *Reader) ListProxies(ctx context.Context) ([]Proxy, error) {
	all, err := r.allPages(ctx)
	if err != nil {
		return nil, err
	}
	var out []Proxy
	for _, p := range all {
		err := p.read(ctx, "/debug/syncz", func(body io.Reader) error {
			return eachElement(body, func(proxy Proxy) {
				proxy.Istiod = p.address
				out = append(out, proxy)
			})
		})
		if err != nil {
			return nil, fmt.Errorf("istiod at %s: %w", p.address, err)
		}
	}
	slices.SortFunc(out, func(a, b Proxy) int { return cmp.Compare(a.ID, b.ID) })
	return out, nil
}

// ProxyConfig holds a hash of each of a proxy's Envoy listeners, route configurations and clusters, keyed by a
// name such as "Listener virtualInbound".
type ProxyConfig map[string][sha256.Size]byte

// ReadProxyConfig returns the configuration that istiod has for a proxy, or nil if the proxy has disconnected.
func (r *Reader) ReadProxyConfig(ctx context.Context, proxy Proxy) (ProxyConfig, error) {
	token, err := r.readToken()
	if err != nil {
		return nil, err
	}
	var dump struct{ Configs []json.RawMessage }
	p := &pages{r.client, proxy.Istiod, token, r.config.Timeout}
	err = p.read(ctx, "/debug/config_dump?types=lds,rds,cds&proxyID="+url.QueryEscape(proxy.ID), func(body io.Reader) error {
		return json.NewDecoder(body).Decode(&dump)
	})
	if errors.Is(err, errNoPage) {
		return nil, nil
	}
	config := ProxyConfig{}
	for _, text := range dump.Configs {
		var head struct {
			Type string `json:"@type"`
			Name string
		}
		err = cmp.Or(err, json.Unmarshal(text, &head))
		config[head.Type[strings.LastIndexByte(head.Type, '.')+1:]+" "+head.Name] = sha256.Sum256(text)
	}
	if err != nil {
		return nil, fmt.Errorf("istiod at %s: %w", proxy.Istiod, err)
	}
	return config, nil
}
