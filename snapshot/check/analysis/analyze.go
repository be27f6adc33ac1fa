package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"istio.io/istio/pkg/config/analysis"
	"istio.io/istio/pkg/config/analysis/analyzers/deprecation"
	"istio.io/istio/pkg/config/analysis/analyzers/envoyfilter"
	"istio.io/istio/pkg/config/analysis/analyzers/service"
	"istio.io/istio/pkg/config/analysis/analyzers/serviceentry"
	"istio.io/istio/pkg/config/analysis/analyzers/sidecar"
	"istio.io/istio/pkg/config/analysis/analyzers/telemetry"
	"istio.io/istio/pkg/config/analysis/analyzers/virtualservice"
	"istio.io/istio/pkg/config/analysis/diag"
	"istio.io/istio/pkg/config/analysis/msg"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// analyzer is an analyzer, with a function that finds which of its messages are mere guesses,
// because they are about objects that we don't know. It may be nil.
type analyzer struct {
	analysis.Analyzer
	isGuess func(*cluster, diag.Message) bool
}

// validator reports the result of Istio's validation for each object.
var validator = analyzer{Analyzer: validationAnalyzer{}}

// analyzers are all others, in the order in which they run.
var analyzers = []analyzer{
	{Analyzer: certificateVerificationAnalyzer{}},
	{Analyzer: sharedCertificateAnalyzer{}},
	{Analyzer: gatewayConflictAnalyzer{}},
	{Analyzer: &deprecation.FieldAnalyzer{}},
	{Analyzer: &envoyfilter.EnvoyPatchAnalyzer{}},
	{Analyzer: &service.PortNameAnalyzer{}, isGuess: func(c *cluster, _ diag.Message) bool { return !c.knowsServices }},
	{Analyzer: &serviceentry.ProtocolAddressesAnalyzer{}},
	{Analyzer: &serviceentry.ConflictingServiceEntryProtocolAnalyzer{}},
	{Analyzer: &sidecar.SelectorAnalyzer{}, isGuess: isAboutMissingObject}, // that no pod has the labels
	{Analyzer: &telemetry.DefaultSelectorAnalyzer{}},
	{Analyzer: &virtualservice.ConflictingMeshGatewayHostsAnalyzer{}},
	{Analyzer: &virtualservice.DestinationHostAnalyzer{}, isGuess: isAboutUnknownService},
	{Analyzer: &virtualservice.DestinationRuleAnalyzer{}, isGuess: isAboutExistingSubset},
	{Analyzer: &virtualservice.GatewayAnalyzer{}},
}

// Analyze returns the analyzers' findings in all objects of one cluster, ordered by kind,
// namespace and name.
//
// The cluster has Services of its own. Unless the objects include them all, which the caller
// says with knowsServices, nothing is said about hosts that may be such a Service.
//
// Nothing is said about a generated object either, unless it conflicts with one that somebody
// wrote: it is as the intents want it.
func Analyze(objects []resource.Config, knowsServices bool) []Finding {
	c := newCluster(objects, knowsServices)
	c.run(validator)
	return c.analyze()
}

// AnalyzeChange returns the findings in the objects of a cluster that are new after a change.
// It leaves out the results of Istio's validation for single objects.
//
// A finding that names other objects is not new if the object had one of the same code before:
// Istio's analyzers tell only one conflict of an object, and not always the same.
//
// It calls before only if there are findings after the change, which is rare.
func AnalyzeChange(before func() []resource.Config, after []resource.Config) []Finding {
	found := newCluster(after, false).analyze()
	if len(found) == 0 {
		return nil
	}
	old := map[findingID]bool{}
	for _, f := range newCluster(before(), false).analyze() {
		old[f.id()] = true
	}
	return slices.DeleteFunc(found, func(f Finding) bool { return old[f.id()] })
}

// analyze runs the analyzers that compare objects.
func (c *cluster) analyze() []Finding {
	if c.tooMany != nil {
		c.fail(c.tooMany.Error())
		return c.sortedFindings()
	}
	for _, a := range analyzers {
		c.run(a)
	}
	return c.sortedFindings()
}

// sortedFindings returns the analyzers' findings, each once.
func (c *cluster) sortedFindings() []Finding {
	slices.SortFunc(c.findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Code, b.Code), cmp.Compare(a.Message, b.Message))
	})
	return slices.CompactFunc(c.findings, func(a, b Finding) bool { return a.id() == b.id() })
}

// run runs one analyzer. The objects may be such that nobody has tested the analyzer with
// them, so a panic becomes a finding.
func (c *cluster) run(a analyzer) {
	defer func() {
		if p := recover(); p != nil {
			c.fail(fmt.Sprintf("%s failed: %s", a.Metadata().Name, resource.OneLine(fmt.Sprint(p))))
		}
	}()
	c.isGuess = a.isGuess
	a.Analyze(c)
}

// fail adds the finding that something could not be analyzed.
func (c *cluster) fail(reason string) {
	c.findings = append(c.findings, Finding{
		Code: msg.InternalError.Code(), Level: msg.InternalError.Level().String(), Message: "Not everything was analyzed: " + reason,
	})
}

// isAboutMissingObject reports whether a message says that something was not found.
func isAboutMissingObject(_ *cluster, m diag.Message) bool {
	return m.Type == msg.ReferencedResourceNotFound
}

// isAboutUnknownService reports whether a message says that a host, or a port of it, was not
// found which the cluster's own Services may have, or which only the namespaces of its clients
// know: a generated ServiceEntry is exported to these, whichever namespace the route is in.
func isAboutUnknownService(c *cluster, m diag.Message) bool {
	if m.Type != msg.ReferencedResourceNotFound {
		return false
	}
	host, _, hasPort := strings.Cut(fmt.Sprint(m.Parameters[1]), ":")
	if !c.knowsServices && (!strings.Contains(host, ".") || strings.Contains(host, ".svc.")) {
		return true
	}
	return !hasPort && c.generatedHosts()[host]
}

// isAboutExistingSubset reports whether a message says that a subset was not found which a
// DestinationRule of another namespace has. Istio's analyzer only finds those for hosts that
// end in cluster.local.
func isAboutExistingSubset(c *cluster, m diag.Message) bool {
	host, subset, _ := strings.Cut(fmt.Sprint(m.Parameters[1]), "+")
	return strings.Contains(host, ".") && c.subsets()[hostSubset{host, subset}]
}
