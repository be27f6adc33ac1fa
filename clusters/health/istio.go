package health

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

const (
	upgradeIstiod         = "Upgrade istiod with the output of `meshwright cluster values`."
	upgradeIstiodOrRecord = "Correct the cluster record, or upgrade istiod with the output of `meshwright cluster values`."
)

// istio returns the cluster record's Istio settings, which may be empty.
func (n *needs) istio() *v1.IstioInstall { return cmp.Or(n.record.Istio, &v1.IstioInstall{}) }

// hasSidecars reports whether the cluster's pods, or those of one of its apps, may have sidecars.
func (n *needs) hasSidecars() bool {
	return n.record.DataPlane.HasSidecars() || slices.ContainsFunc(n.apps, func(a placedApp) bool { return a.dataPlane.HasSidecars() })
}

func (n *needs) hasAmbientPods() bool {
	return n.record.DataPlane.HasZtunnel() || slices.ContainsFunc(n.apps, func(a placedApp) bool { return a.dataPlane.HasZtunnel() })
}

// checkMesh checks the release and the mesh configuration of an istiod.
func (e *checks) checkMesh(m intent.MeshFacts) {
	stated, isStated := e.istio().MinorRelease()
	if running, isKnown := (&v1.IstioInstall{Version: m.Release}).MinorRelease(); isStated && isKnown && running < stated {
		e.add(response.LevelWarning, checkRelease, nil, "Correct istio.version in the cluster record, or upgrade Istio.",
			"istiod is version %s, but the cluster record specifies %s, so istiod may receive fields that it ignores.",
			m.Release, e.istio().Version)
	}
	if !m.HasXDSSource && e.record.Delivery != v1.DeliverBundle {
		e.add(response.LevelError, checkConfigSource, nil, upgradeIstiod,
			"Meshwright is not listed in istiod's configSources, so istiod does not load the configuration when it starts.")
	}
	if !m.DNSCapture && e.hasSidecars() {
		e.add(response.LevelError, checkDNSCapture, nil, upgradeIstiod+" Then restart the pods.",
			"DNS capture is disabled, so global names and the names of services in other clusters don't resolve.")
	}
	want := normalization(cmp.Or(e.istio().PathNormalization, v1.DecodeAndMergeSlashes))
	got := normalization(m.PathNormalization)
	if got != want && e.hasAmbientPods() {
		e.add(errorIf(want == v1.DecodeAndMergeSlashes), checkPathNormalization, nil, upgradeIstiodOrRecord,
			"Path normalization is %s, but the policies for ambient pods assume %s, so a call may bypass the path restrictions in a client's rules.",
			got, want)
	}
	if want := e.record.RootNamespace(); m.RootNamespace != want {
		e.add(response.LevelError, checkRootNamespace, nil, upgradeIstiodOrRecord,
			"Istio's root namespace is %s, but the cluster record specifies %s, so policies may apply to the wrong pods.",
			m.RootNamespace, want)
	}
	if m.TrustDomain != e.record.TrustDomain {
		e.add(response.LevelError, checkTrustDomain, nil, upgradeIstiodOrRecord+" Then restart the pods.",
			"The trust domain is %s, but the cluster record specifies %s, so other clusters refuse this cluster's identities.",
			m.TrustDomain, e.record.TrustDomain)
	}
	for _, alias := range m.TrustDomainAliases {
		if alias != e.record.TrustDomain && e.hasCallerIn(func(domain string) bool { return domain == alias }) {
			e.add(response.LevelWarning, checkTrustDomain, nil, "Remove the alias from meshConfig.trustDomainAliases.",
				"The trust domain %s of a calling cluster is listed as an alias, so policies can't distinguish the two clusters.", alias)
		}
	}
}

// normalization returns the path normalization that is in effect for a setting.
func normalization(setting string) string {
	if setting == "" || setting == "DEFAULT" {
		return "BASE"
	}
	return setting
}

// checkIstiods checks the pods and the namespace of the istiods.
func (e *checks) checkIstiods(k *intent.KubernetesFacts) {
	if k.IsIstiodDown {
		e.add(response.LevelError, checkIstiod, nil,
			"Install istiod, or find out why it is not running: `kubectl get deployments,pods --all-namespaces --selector app=istiod`.",
			"No istiod is running, so new pods can't start, and proxies receive no endpoints, policies or certificates.")
	}
	if len(k.Istiods) == 0 {
		return
	}

	istiods := k.Istiods
	if want := e.istio().Revision; want != "" {
		istiods = slices.DeleteFunc(slices.Clone(istiods), func(i intent.IstiodFacts) bool { return i.Revision != want })
		if len(istiods) == 0 {
			istiods = k.Istiods
			e.add(response.LevelWarning, checkRevision, nil, upgradeIstiodOrRecord,
				"No istiod runs the Istio revision %s that the cluster record specifies, so waypoints and other Gateway API gateways are not deployed.",
				want)
		}
	}

	hasSingleStackMesh := slices.ContainsFunc(e.facts.Meshes, func(m intent.MeshFacts) bool { return !m.DualStack })
	for _, i := range istiods {
		if i.ClusterDomain != e.record.ClusterDomain {
			e.add(response.LevelError, checkClusterDomain, nil, upgradeIstiodOrRecord,
				"istiod's cluster domain is %s, but the cluster record specifies %s, so routes point to unknown hosts.",
				i.ClusterDomain, e.record.ClusterDomain)
		}
		if e.record.IsDualStack() && (!i.DualStack || hasSingleStackMesh) {
			e.add(response.LevelError, checkDualStack, nil, upgradeIstiodOrRecord+" Then restart the pods.",
				"The cluster record lists both ipFamilies, but ISTIO_DUAL_STACK is not set, so calls to a global name's IPv6 address fail.")
		}
		if !i.AcceptsAnyTrustDomain && slices.ContainsFunc(e.facts.Meshes, e.refusesCallers) {
			f := e.add(response.LevelError, checkOtherTrustDomains, nil, upgradeIstiod,
				"Sidecars refuse TLS connections from a calling cluster's trust domain, because PILOT_SKIP_VALIDATE_TRUST_DOMAIN is not set.")
			f.intents = e.callers.intents
		}
	}

	if len(k.Roots) > 0 && k.Network != e.record.NetworkName() { // the agent reads the roots and the network label together
		namespace := k.Istiods[0].Namespace
		e.add(response.LevelWarning, checkNetwork, nil,
			"Correct the cluster record, or set the label topology.istio.io/network on namespace "+namespace+".",
			"Namespace %s is labeled with the network %q, but the cluster record specifies %q, so istiod may treat local pods as remote.",
			namespace, k.Network, e.record.NetworkName())
	}
}

// refusesCallers reports whether any calling cluster has a trust domain that the mesh configuration m does not
// list.
func (e *checks) refusesCallers(m intent.MeshFacts) bool {
	isUnlisted := func(domain string) bool {
		isOwn := domain == e.record.TrustDomain || slices.Contains(m.TrustDomainAliases, domain)
		return !isOwn && !slices.Contains(m.OtherTrustDomains, domain)
	}
	return e.hasSidecars() && e.hasCallerIn(isUnlisted)
}

// hasCallerIn reports whether matches returns true for the trust domain of any calling cluster.
func (e *checks) hasCallerIn(matches func(domain string) bool) bool {
	return slices.ContainsFunc(e.callers.clusters, func(list []intent.Path) bool {
		return slices.ContainsFunc(e.trustDomainsOf(list), matches)
	})
}

func (e *checks) trustDomainsOf(clusters []intent.Path) []string {
	key := keyOf(clusters)
	if _, isKnown := e.cache.trustDomains[key]; !isKnown {
		domains := map[string]bool{}
		for _, o := range e.state.RecordsOf(clusters) {
			if o != nil { // a held placement may name a deleted cluster
				domains[o.ClusterSpec().TrustDomain] = true
			}
		}
		e.cache.trustDomains[key] = slices.Collect(maps.Keys(domains))
	}
	return e.cache.trustDomains[key]
}

// checkLocalities compares the Kubernetes nodes' topology labels with the region and zone in the cluster
// record.
func (e *checks) checkLocalities(localities []intent.Locality) {
	var wrong []string
	for _, l := range localities {
		hasWrongRegion := e.record.Region != "" && l.Region != e.record.Region
		hasWrongZone := e.record.Zone != "" && l.Zone != e.record.Zone
		if hasWrongRegion || hasWrongZone {
			wrong = append(wrong, describeLocality(l))
		}
	}
	if len(wrong) > 0 {
		e.add(response.LevelWarning, checkLocality, nil,
			"Correct the cluster record, or set the labels topology.kubernetes.io/region and topology.kubernetes.io/zone on the nodes.",
			"The cluster's nodes have the locality %s, but the cluster record specifies %s, so callers don't prefer the nearest instance.",
			strings.Join(wrong, " or "), describeLocality(intent.Locality{Region: e.record.Region, Zone: e.record.Zone}))
	}
}

func describeLocality(l intent.Locality) string {
	return cmp.Or(l.Region, "(no region)") + "/" + cmp.Or(l.Zone, "(no zone)")
}
