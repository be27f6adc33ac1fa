package health

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/plan"
)

const (
	upgradeIstiod         = "Upgrade istiod with the output of `meshwright cluster values`."
	upgradeIstiodOrRecord = "Correct the record, or upgrade istiod with the output of `meshwright cluster values`."

	maxDNSRefreshRate = 10 * time.Second
)

// istio returns the record's description of Istio, which may be empty.
func (n *needs) istio() *intent.IstioInstall { return cmp.Or(n.record.Istio, &intent.IstioInstall{}) }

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
	if running, isKnown := (&intent.IstioInstall{Version: m.Release}).MinorRelease(); isStated && isKnown && running < stated {
		e.add(response.LevelWarning, checkRelease, nil, "Correct istio.version in the record, or upgrade Istio.",
			"istiod is release %s, and the record says %s, so istiod may get fields that it ignores.", m.Release, e.istio().Version)
	}
	if !m.HasXDSSource && e.record.Delivery != intent.DeliverBundle {
		e.add(response.LevelError, checkConfigSource, nil, upgradeIstiod, "Meshwright is not among istiod's configSources, so istiod lacks the configuration when it starts.")
	}
	if !m.DNSCapture && e.hasSidecars() {
		e.add(response.LevelError, checkDNSCapture, nil, upgradeIstiod+" Then restart the pods.",
			"DNS capture is off, so global names and the names of services in other clusters don't resolve.")
	}
	if rate, err := time.ParseDuration(m.DNSRefreshRate); err == nil && rate > maxDNSRefreshRate {
		e.add(response.LevelWarning, checkDNSRefreshRate, nil, upgradeIstiod, "dnsRefreshRate is %s, so other clusters reach a new Service only after that time.", m.DNSRefreshRate)
	}
	if want, got := normalization(cmp.Or(e.istio().PathNormalization, intent.DecodeAndMergeSlashes)), normalization(m.PathNormalization); got != want && e.hasAmbientPods() {
		e.add(errorIf(want == intent.DecodeAndMergeSlashes), checkPathNormalization, nil, upgradeIstiodOrRecord,
			"Path normalization is %s, and the policies of ambient pods are written for %s, so a call may get around the paths of an access point.", got, want)
	}
	if want := plan.RootNamespace(e.record); m.RootNamespace != want {
		e.add(response.LevelError, checkRootNamespace, nil, upgradeIstiodOrRecord,
			"Istio's root namespace is %s, and the record says %s, so policies may apply to the wrong pods.", m.RootNamespace, want)
	}
	if m.TrustDomain != e.record.TrustDomain {
		e.add(response.LevelError, checkTrustDomain, nil, upgradeIstiodOrRecord+" Then restart the pods.",
			"The trust domain is %s, and the record says %s, so other clusters refuse the identities of this one.", m.TrustDomain, e.record.TrustDomain)
	}
	for _, alias := range m.TrustDomainAliases {
		if alias != e.record.TrustDomain && e.hasCallerIn(func(domain string) bool { return domain == alias }) {
			e.add(response.LevelWarning, checkTrustDomain, nil, "Remove it from meshConfig.trustDomainAliases.",
				"The trust domain %s of a calling cluster is an alias, so policies can't tell the two clusters apart.", alias)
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
	if len(k.Istiods) == 0 {
		return
	}
	istiods := k.Istiods
	if want := e.istio().Revision; want != "" {
		istiods = slices.DeleteFunc(slices.Clone(istiods), func(i intent.IstiodFacts) bool { return i.Revision != want })
		if len(istiods) == 0 {
			istiods = k.Istiods
			e.add(response.LevelWarning, checkRevision, nil, upgradeIstiodOrRecord, "No istiod has the record's revision %s, so no istiod deploys waypoints or other Gateway API gateways.", want)
		}
	}
	for _, i := range istiods {
		if i.ClusterDomain != e.record.ClusterDomain {
			e.add(response.LevelError, checkClusterDomain, nil, upgradeIstiodOrRecord,
				"istiod's cluster domain is %s, and the record says %s, so routes lead to unknown hosts.", i.ClusterDomain, e.record.ClusterDomain)
		}
		if len(e.record.IPFamilies) > 1 && (!i.DualStack || slices.ContainsFunc(e.facts.Meshes, func(m intent.MeshFacts) bool { return !m.DualStack })) {
			e.add(response.LevelError, checkDualStack, nil, upgradeIstiodOrRecord+" Then restart the pods.",
				"The record has both ipFamilies, and ISTIO_DUAL_STACK is not set, so calls to the IPv6 address of a global name fail.")
		}
		if !i.AcceptsAnyTrustDomain && slices.ContainsFunc(e.facts.Meshes, e.refusesCallers) {
			e.add(response.LevelError, checkOtherTrustDomains, nil, upgradeIstiod,
				"Sidecars refuse TLS from the trust domain of a cluster that calls this one, because PILOT_SKIP_VALIDATE_TRUST_DOMAIN is not set.").intents = e.callers.intents
		}
	}
	if len(k.Roots) > 0 && k.Network != e.record.Network { // the agent reads both at once
		namespace := k.Istiods[0].Namespace
		e.add(response.LevelWarning, checkNetwork, nil, "Correct the record, or set the label topology.istio.io/network of namespace "+namespace+".",
			"Namespace %s is labeled with the network %q, and the record says %q, so istiod may take local pods for remote ones.", namespace, k.Network, e.record.Network)
	}
}

// refusesCallers reports whether a caller has a trust domain that a mesh configuration does not list.
func (e *checks) refusesCallers(m intent.MeshFacts) bool {
	isUnlisted := func(domain string) bool {
		return domain != e.record.TrustDomain && !slices.Contains(m.TrustDomainAliases, domain) && !slices.Contains(m.OtherTrustDomains, domain)
	}
	return e.hasSidecars() && e.hasCallerIn(isUnlisted)
}

// hasCallerIn reports whether the trust domain of a calling cluster matches.
func (e *checks) hasCallerIn(matches func(domain string) bool) bool {
	return slices.ContainsFunc(e.callers.clusters, func(list []intent.Path) bool { return slices.ContainsFunc(e.trustDomainsOf(list), matches) })
}

func (e *checks) trustDomainsOf(clusters []intent.Path) []string {
	key := keyOf(clusters)
	if _, isKnown := e.cache.trustDomains[key]; !isKnown {
		domains := map[string]bool{}
		for _, o := range e.state.RecordsOf(clusters) {
			if o != nil { // a rollout may add the cluster
				domains[o.ClusterSpec().TrustDomain] = true
			}
		}
		e.cache.trustDomains[key] = slices.Collect(maps.Keys(domains))
	}
	return e.cache.trustDomains[key]
}

// checkLocalities compares the labels of the nodes with the region and the zone of the record.
func (e *checks) checkLocalities(localities []intent.Locality) {
	var wrong []string
	for _, l := range localities {
		if e.record.Region != "" && l.Region != e.record.Region || e.record.Zone != "" && l.Zone != e.record.Zone {
			wrong = append(wrong, describeLocality(l))
		}
	}
	if len(wrong) > 0 {
		e.add(response.LevelWarning, checkLocality, nil, "Correct the record, or set the nodes' labels topology.kubernetes.io/region and topology.kubernetes.io/zone.",
			"Nodes have the locality %s, and the record says %s, so callers don't prefer the nearest instance.",
			strings.Join(wrong, " or "), describeLocality(intent.Locality{Region: e.record.Region, Zone: e.record.Zone}))
	}
}

func describeLocality(l intent.Locality) string {
	return cmp.Or(l.Region, "(no region)") + "/" + cmp.Or(l.Zone, "(no zone)")
}
