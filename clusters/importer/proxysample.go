package importer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/clusters/istiod"
)

// A proxySample holds the configuration of a few proxies from before objects are deleted.
type proxySample map[istiod.Proxy]istiod.ProxyConfig

// maxSample limits the number of proxies in a sample, because istiod must generate the full configuration for
// each.
const maxSample = 10

// sampleProxies reads the configuration of one proxy from each of several workloads. It prefers proxies in the
// namespaces of items.
func sampleProxies(ctx context.Context, istiods *istiod.Reader, items []Item) (proxySample, error) {
	proxies, err := istiods.ListProxies(ctx)
	if err != nil {
		return nil, err
	}
	isElsewhere := func(p istiod.Proxy) bool {
		return !slices.ContainsFunc(items, func(i Item) bool { return i.Object.GetNamespace() == p.Namespace() })
	}
	sample, isSampled := proxySample{}, map[string]bool{}
	for _, p := range slices.Concat(slices.DeleteFunc(slices.Clone(proxies), isElsewhere), proxies) {
		if len(sample) == maxSample {
			break
		}
		if p.IsZtunnel() || isSampled[workloadOf(p)] || isAmbiguous(p, proxies) {
			continue
		}
		isSampled[workloadOf(p)] = true
		if sample[p], err = istiods.ReadProxyConfig(ctx, p); err != nil {
			return nil, err
		}
	}
	return sample, nil
}

// workloadOf returns a proxy's name without the suffix that distinguishes replicas.
func workloadOf(p istiod.Proxy) string {
	pod := strings.TrimSuffix(p.ID, "."+p.Namespace())
	if i := strings.LastIndexByte(pod, '-'); i > 0 {
		pod = pod[:i]
	}
	return pod + "." + p.Namespace()
}

// isAmbiguous reports whether istiod may return another proxy when asked for p. istiod matches any proxy whose
// ID contains the requested ID.
func isAmbiguous(p istiod.Proxy, all []istiod.Proxy) bool {
	matches := 0
	for _, other := range all {
		if other.Istiod == p.Istiod && strings.Contains(other.ID, p.ID) {
			matches++
		}
	}
	return matches > 1
}

// compare returns an error if any of a proxy's resources has been removed or changed since the sample was read.
// New resources are ignored, because services may be added at any time.
func (s proxySample) compare(ctx context.Context, istiods *istiod.Reader) error {
	for proxy, before := range s {
		after, err := istiods.ReadProxyConfig(ctx, proxy)
		if err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(before)) {
			if hash, has := after[name]; after != nil && (!has || hash != before[name]) {
				return fmt.Errorf("the %s of proxy %s has changed", name, proxy.ID)
			}
		}
	}
	return nil
}
