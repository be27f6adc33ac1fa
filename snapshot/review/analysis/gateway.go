package analysis

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/analysis"
	"istio.io/istio/pkg/config/analysis/msg"
	istiolabels "istio.io/istio/pkg/config/labels"
	istioresource "istio.io/istio/pkg/config/resource"
	"istio.io/istio/pkg/config/schema/gvk"
	"k8s.io/apimachinery/pkg/labels"
)

// sharedCertificateAnalyzer finds Gateways for the same workload that share a certificate. It replaces Istio's
// gateway.CertificateAnalyzer.
type sharedCertificateAnalyzer struct{}

// Metadata implements Istio's analysis.Analyzer.
func (sharedCertificateAnalyzer) Metadata() analysis.Metadata {
	return analysis.Metadata{Name: "gateway.CertificateAnalyzer", Inputs: []config.GroupVersionKind{gvk.Gateway}}
}

// maxNames is the maximum number of other objects that a message mentions.
const maxNames = 10

// Analyze implements Istio's analysis.Analyzer. Unlike Istio's analyzer, it reports one message per Gateway
// instead of one per pair, because many Gateways may share a wildcard certificate.
func (sharedCertificateAnalyzer) Analyze(c analysis.Context) {
	users := map[string][]*istioresource.Instance{} // by certificate
	c.ForEach(gvk.Gateway, func(r *istioresource.Instance) bool {
		for _, certificate := range certificatesOf(r.Message.(*networking.Gateway)) {
			users[certificate] = append(users[certificate], r)
		}
		return true
	})

	c.ForEach(gvk.Gateway, func(r *istioresource.Instance) bool {
		if r.Origin.(*origin).isGenerated() {
			return true // a generated Gateway shares its certificate on purpose
		}
		gateway := r.Message.(*networking.Gateway)
		names := []string{r.Metadata.FullName.String()}
		for _, certificate := range certificatesOf(gateway) {
			for _, other := range users[certificate] {
				if len(names) > maxNames || other == r {
					continue
				}
				if istiolabels.Instance(gateway.Selector).SubsetOf(other.Message.(*networking.Gateway).Selector) {
					names = append(names, other.Metadata.FullName.String())
				}
			}
		}
		if len(names) > 1 {
			c.Report(gvk.Gateway, msg.NewGatewayDuplicateCertificate(r, names))
		}
		return true
	})
}

// certificatesOf returns the distinct certificates that a Gateway's servers use.
func certificatesOf(gateway *networking.Gateway) []string {
	found := map[string]bool{}
	for _, server := range gateway.Servers {
		switch tls := server.GetTls(); {
		case tls.GetCredentialName() != "":
			found["secret "+tls.CredentialName] = true
		case tls.GetServerCertificate() != "" && tls.GetPrivateKey() != "":
			found["files "+tls.ServerCertificate+" "+tls.PrivateKey] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// gatewayConflictAnalyzer finds Gateways that claim the same host on the same port of the same workload. It
// replaces Istio's gateway.ConflictingGatewayAnalyzer. Like Istio's analyzer when it has no pod data, it
// compares only Gateways with equal selectors.
type gatewayConflictAnalyzer struct{}

// Metadata implements Istio's analysis.Analyzer.
func (gatewayConflictAnalyzer) Metadata() analysis.Metadata {
	return analysis.Metadata{Name: "gateway.ConflictingGatewayAnalyzer", Inputs: []config.GroupVersionKind{gvk.Gateway}}
}

// gatewayHost is a host and port that only one Gateway may claim.
type gatewayHost struct {
	selector string
	port     uint32
	bind     string
	host     string
}

// Analyze implements Istio's analysis.Analyzer.
func (gatewayConflictAnalyzer) Analyze(c analysis.Context) {
	users := map[gatewayHost][]string{}
	eachServer := func(do func(*istioresource.Instance, string, *networking.Server)) {
		c.ForEach(gvk.Gateway, func(r *istioresource.Instance) bool {
			gateway := r.Message.(*networking.Gateway)
			selector := labels.SelectorFromSet(gateway.Selector).String()
			for _, server := range gateway.Servers {
				do(r, selector, server)
			}
			return true
		})
	}
	eachServer(func(r *istioresource.Instance, selector string, server *networking.Server) {
		for _, host := range server.Hosts {
			key := gatewayHost{selector: selector, port: server.GetPort().GetNumber(), bind: server.Bind, host: host}
			users[key] = append(users[key], r.Metadata.FullName.String())
		}
	})
	eachServer(func(r *istioresource.Instance, selector string, server *networking.Server) {
		var others []string
		for _, host := range server.Hosts {
			names := users[gatewayHost{selector: selector, port: server.GetPort().GetNumber(), bind: server.Bind, host: host}]
			others = append(others, names[:min(len(names), maxNames+1)]...)
		}
		slices.Sort(others)
		others = slices.DeleteFunc(slices.Compact(others), func(name string) bool { return name == r.Metadata.FullName.String() })
		others = others[:min(len(others), maxNames)]
		if len(others) > 0 {
			port := strconv.FormatUint(uint64(server.GetPort().GetNumber()), 10)
			c.Report(gvk.Gateway, msg.NewConflictingGateways(r, strings.Join(others, ","), selector, port, strings.Join(server.Hosts, ",")))
		}
	})
}
