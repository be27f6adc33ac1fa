// Package istiod determines which of the objects sent to istiod are actually in use. An istiod acknowledges
// every xDS response, even if it drops objects, so the agent reads istiod's debug pages and compares them with
// the snapshot that it serves.
package istiod

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Config specifies which istiods to query, and how often.
type Config struct {
	// URLs lists the istiods' monitoring endpoints, such as http://istiod.istio-system:15014. If a host
	// resolves to several addresses, as a headless Service does, each address is treated as a separate istiod.
	URLs []string
	// Discover returns the host:port of each istiod's monitoring endpoint. If it is not nil, it replaces URLs.
	Discover func() ([]string, error) `json:"-"`
	// TokenFile is the file that contains a Kubernetes service account token for the audience istio-ca. istiod
	// serves its debug pages only to service accounts in its own namespace, and to callers on localhost, which
	// need no token. The file is reread for each comparison, because Kubernetes rotates the token.
	TokenFile string
	// AgentVersion is the agent's version, which is included in reports.
	AgentVersion string

	// Timeout limits each request to an istiod.
	Timeout time.Duration
	// SettleTime is how long to wait for an istiod to process a response, or to push a change to its proxies.
	SettleTime time.Duration
	// ReadInterval is how often an istiod's objects are reread while the agent sends it nothing new. Rereading is
	// needed because istiod's other config sources may change. The interval is extended for an istiod that is slow
	// to list its objects.
	ReadInterval time.Duration
}

// DefaultConfig returns a Config without istiods.
func DefaultConfig() Config {
	return Config{Timeout: 30 * time.Second, SettleTime: time.Second, ReadInterval: 10 * time.Second}
}

// HasIstiods reports whether c specifies any istiods to query.
func (c Config) HasIstiods() bool { return len(c.URLs) > 0 || c.Discover != nil }

// Validate returns an error that names the first field with an unusable value.
func (c Config) Validate() error {
	for _, text := range c.URLs {
		u, err := url.Parse(text)
		isHTTPPort := err == nil && u.Scheme == "http" && u.Port() != ""
		if !isHTTPPort || strings.Trim(u.Path, "/") != "" {
			return fmt.Errorf("istiod: %q is not the URL of a monitoring port, such as http://istiod.istio-system:15014", text)
		}
	}
	if c.Timeout <= 0 || c.SettleTime < 0 || c.ReadInterval < 0 {
		return errors.New("istiod config: Timeout must be positive, and SettleTime and ReadInterval must not be negative")
	}
	return nil
}

// Reader queries istiods. It is not safe for concurrent use.
type Reader struct {
	config  Config
	client  *http.Client
	istiods map[string]*istiod // by address
	version string             // see [Observation.Version]
}

// istiod holds the findings for one istiod.
type istiod struct {
	address    string // host:port
	release    string
	pages      *pages
	proxies    proxyCount
	rejections rejections

	ca            CA
	metricsReadAt time.Time

	target          Target   // the target that this istiod's objects were last compared with
	checksum        uint64   // the checksum of its objects from Meshwright
	policies        []Policy // the policies that Meshwright does not manage
	modes           namespaceModes
	workloadEntries []WorkloadEntry
	managed         allowTargets    // see [Observation.ManagedAllows]
	routing         []RoutingObject // see [Observation.Routing]
	readAt          time.Time
	readTime        time.Duration // how long it took to list its objects
	failure         error         // why its objects could not be read the last time, or nil
	retryAt         time.Time     // when to try again
	unused          map[*resource.Resource]finding
	extraneous      map[response.ObjectRef]string // the explanation for each extraneous object
	fields          map[*resource.Resource]string // for each resource, a field that this Istio release does not support, or ""
}

// finding says why an istiod does not use a resource as it was sent.
type finding struct {
	state  agentpb.UnusedResource_State
	reason string
}

// New returns a Reader, or the error from [Config.Validate].
func New(config Config) (*Reader, error) {
	if err := config.Validate(); err != nil {
		return nil, err
	}
	// Don't use an HTTP proxy for connections to pod addresses.
	return &Reader{
		config:  config,
		client:  &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 1, IdleConnTimeout: time.Minute}},
		istiods: map[string]*istiod{},
	}, nil
}

// maxUnused is the maximum number of unused resources that a report lists. The same limit applies to extraneous
// objects.
const maxUnused = 20

// A Comparison is the result of [Reader.Compare]. It covers the istiods that responded.
type Comparison struct {
	Report      *agentpb.ReportRequest // never nil
	Observation Observation
	// IsDebugDisabled is true if the debug endpoints of all istiods are turned off.
	IsDebugDisabled bool
}

// Compare asks each istiod which of target's objects it uses, and then for the status of its proxies. Compare
// may be called every few seconds. After a change it pauses to let the istiods process the change, so a call
// can take several seconds. The error describes the istiods that did not respond. revisions lists the Istio
// revision of each istiod, in any order, and may be omitted if the revisions are unknown.
func (r *Reader) Compare(ctx context.Context, target Target, revisions ...string) (Comparison, error) {
	asked, err := r.findIstiods(ctx)
	errs := []error{err}
	disabled := 0
	// ask runs a step for each istiod, and removes an istiod from asked if the step fails.
	ask := func(step func(*istiod) error) {
		asked = slices.DeleteFunc(asked, func(i *istiod) bool {
			err := step(i)
			if errors.Is(err, errNoPage) && i.release != "" { // a server without /version is not an istiod
				disabled++
			}
			if err != nil {
				errs = append(errs, fmt.Errorf("istiod at %s: %w", i.address, err))
				// The istiod may be restarting, so reread everything next time.
				i.readAt = time.Time{}
				i.metricsReadAt = time.Time{}
			}
			return err != nil
		})
	}

	start := time.Now()
	ask(func(i *istiod) error { return i.compare(ctx, target, r.config) })
	r.awaitPush(ctx, target, asked)
	proxies := map[string]ProxyStatus{}
	ask(func(i *istiod) error { return i.readProxies(ctx, proxies, r.config.SettleTime) })

	report := r.report(target, asked, revisions)
	if target.IsFromAPIServer() && len(report.Unused) > 0 {
		ask(func(i *istiod) error { return i.checkSynced(ctx, target, start) })
		report = r.report(target, asked, revisions)
	}
	isDebugDisabled := err == nil && disabled > 0 && disabled == len(r.istiods)
	err = errors.Join(errs...)
	seen := r.observe(ctx, asked, proxies, err)
	seen.IsUnreachable = err != nil && len(asked) == 0 && !isDebugDisabled
	seen.IsConnected = len(revisions) > 0
	seen.IsBlind = !r.config.HasIstiods() && target.Snapshot.Delivery == v1.DeliverBundle
	return Comparison{report, seen, isDebugDisabled}, err
}

// findIstiods resolves the configured URLs to istiods. An istiod whose address is already known keeps its
// findings from earlier comparisons.
func (r *Reader) findIstiods(ctx context.Context) (found []*istiod, err error) {
	addresses, err := r.findAddresses(ctx)
	token, tokenErr := r.readToken()
	known := r.istiods
	r.istiods = map[string]*istiod{}
	for _, address := range addresses {
		i := known[address]
		if i == nil {
			i = &istiod{address: address}
		}
		i.pages = &pages{client: r.client, address: address, token: token, timeout: r.config.Timeout}
		r.istiods[address] = i
		found = append(found, i)
	}
	return found, errors.Join(err, tokenErr)
}

// awaitPush sleeps for SettleTime if the bundle or the istiods' objects have changed since the last call. This
// gives the istiods time to push the change to their proxies, but awaitPush does not check that they did.
// Before the push, istiod reports every proxy as in sync, although none has the change.
func (r *Reader) awaitPush(ctx context.Context, target Target, asked []*istiod) {
	var checksums []uint64
	for _, i := range asked {
		checksums = append(checksums, i.checksum)
	}
	slices.Sort(checksums)
	if version := fmt.Sprint(target.Bundle, slices.Compact(checksums)); len(asked) > 0 && version != r.version {
		r.version = version
		backoff.Sleep(ctx, r.config.SettleTime)
	}
}

// checkSynced returns an error if the istiod may not have synced with the API server yet. An istiod that has
// not synced yet serves its debug pages but accepts no proxies. start is when the comparison began.
func (i *istiod) checkSynced(ctx context.Context, target Target, start time.Time) (err error) {
	switch {
	case len(i.unused) == 0:
	case i.proxies.all == 0:
		err = errors.New("istiod has no proxies and is missing objects that are in the API server: it is still starting, or does not read those objects")
	case target.MayLag:
		err = errors.New("istiod has not caught up with the API server, which was unavailable a moment ago")
	case !i.readAt.Before(start): // the istiod may have synced between the reading of its objects and of its proxies
		_, err = i.readObjects(ctx, target)
	}
	return err
}

// report summarizes the findings for all istiods.
func (r *Reader) report(target Target, asked []*istiod, revisions []string) *agentpb.ReportRequest {
	snap := target.Snapshot
	replicas := map[string]int{}
	if len(revisions) == len(asked) { // otherwise the two lists describe different istiods
		for _, revision := range revisions {
			replicas[revision]++
		}
	}
	out := &agentpb.ReportRequest{Cluster: snap.Cluster.ClusterName(), Revision: uint64(snap.Revision), AgentVersion: r.config.AgentVersion}
	for _, i := range asked {
		out.Istiods = append(out.Istiods, &agentpb.Istiod{
			Name: i.address, Version: i.release,
			Proxies: i.proxies.all, SyncedProxies: i.proxies.synced, Sidecars: i.proxies.sidecars, Ztunnels: i.proxies.ztunnels,
		})
	}
	out.Extraneous, out.ExtraneousResources = listExtraneous(asked)
	types := slices.SortedFunc(slices.Values(target.types()), func(a, b *resource.Type) int { return strings.Compare(a.Kind, b.Kind) })
	var unused []*resource.Resource
	for _, t := range types {
		for o := range snap.XDSResources(t.ID).All() {
			out.Resources++
			if _, isUnused := findUnused(o, asked, replicas); !isUnused {
				if len(asked) > 0 {
					out.Accepted++
				}
				continue
			}
			unused = append(unused, o)
		}
	}
	unused = resource.TakeTurns(unused, func(o *resource.Resource) intent.Path { return resource.ProjectOf(o.Annotations) })
	for _, o := range unused[:min(len(unused), maxUnused)] {
		f, _ := findUnused(o, asked, replicas)
		out.Unused = append(out.Unused, &agentpb.UnusedResource{
			Kind:      o.Type.Kind,
			Namespace: o.Namespace,
			Name:      o.Name,
			State:     f.state,
			Reason:    f.reason,
		})
	}
	return out
}

// findUnused reports whether any istiod is not using the resource o, and why. A resource that is labeled for
// one Istio revision is expected only on that revision's istiods.
func findUnused(o *resource.Resource, asked []*istiod, replicas map[string]int) (finding, bool) {
	var first finding
	count := 0
	for _, i := range asked {
		if f, ok := i.unused[o]; ok {
			if count == 0 {
				first = f
			}
			count++
		}
	}
	revision := o.Labels[resource.RevisionLabel]
	users := len(asked) - count
	if revision == "" || users == 0 {
		return first, count > 0
	}
	if users >= replicas[revision] {
		return finding{}, false
	}
	return finding{
		agentpb.UnusedResource_DROPPED,
		fmt.Sprintf("the object is labeled %s: %s, but only %d of the %d istiods of that revision use it",
			resource.RevisionLabel, revision, users, replicas[revision]),
	}, true
}
