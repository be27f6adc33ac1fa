package importer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/clusters/istiod"
)

// A proxySample has the configuration of some proxies before objects are deleted.
type proxySample map[istiod.Proxy]istiod.ProxyConfig

// maxSample limits the proxies of a sample, because istiod generates each one's whole configuration.
const maxSample = 10

// sampleProxies reads the configuration of one proxy for each of several workloads. It prefers those in the
// namespaces of some items.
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

// workloadOf returns a proxy's name without the suffix that tells replicas apart.
func workloadOf(p istiod.Proxy) string {
	pod := strings.TrimSuffix(p.ID, "."+p.Namespace())
	if i := strings.LastIndexByte(pod, '-'); i > 0 {
		pod = pod[:i]
	}
	return pod + "." + p.Namespace()
}

// isAmbiguous reports whether istiod may show another proxy in place of p. It shows any whose ID contains the given one.
func isAmbiguous(p istiod.Proxy, all []istiod.Proxy) bool {
	matches := 0
	for _, other := range all {
		if other.Istiod == p.Istiod && strings.Contains(other.ID, p.ID) {
			matches++
		}
	}
	return matches > 1
}

// compare returns an error if a proxy has lost a resource since the sample was read, or if one has changed.
// New resources don't count, because services come and go meanwhile.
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
