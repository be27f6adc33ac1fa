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

// analyzer wraps an Istio analyzer. The optional isGuess function identifies messages that may be false
// positives because they depend on objects that the hub cannot see.
type analyzer struct {
	analysis.Analyzer
	isGuess func(*cluster, diag.Message) bool
}

// validator reports the result of Istio's validation for each object.
var validator = analyzer{Analyzer: validationAnalyzer{}}

// analyzers lists all analyzers except validator, in the order in which they run.
var analyzers = []analyzer{
	{Analyzer: certificateVerificationAnalyzer{}},
	{Analyzer: sharedCertificateAnalyzer{}},
	{Analyzer: gatewayConflictAnalyzer{}},
	{Analyzer: &deprecation.FieldAnalyzer{}},
	{Analyzer: &envoyfilter.EnvoyPatchAnalyzer{}},
	{Analyzer: &service.PortNameAnalyzer{}, isGuess: func(c *cluster, _ diag.Message) bool { return !c.knowsServices }},
	{Analyzer: &serviceentry.ProtocolAddressesAnalyzer{}},
	{Analyzer: &serviceentry.ConflictingServiceEntryProtocolAnalyzer{}},
	{Analyzer: &sidecar.SelectorAnalyzer{}, isGuess: isAboutMissingObject}, // drops "no pod matches the selector"
	{Analyzer: &telemetry.DefaultSelectorAnalyzer{}},
	{Analyzer: &virtualservice.ConflictingMeshGatewayHostsAnalyzer{}},
	{Analyzer: &virtualservice.DestinationHostAnalyzer{}, isGuess: isAboutUnknownService},
	{Analyzer: &virtualservice.DestinationRuleAnalyzer{}, isGuess: isAboutExistingSubset},
	{Analyzer: &virtualservice.GatewayAnalyzer{}},
}

// Analyze returns the analyzers' findings for all of a cluster's objects, sorted by kind, namespace and name.
//
// The cluster also has its own Kubernetes Services. knowsServices indicates that objects includes all of them.
// If it is false, Analyze reports nothing about hosts that could be such a Service.
//
// Generated objects are correct by construction, so Analyze reports one only if it conflicts with a
// user-written object.
func Analyze(objects []resource.Config, knowsServices bool) []Finding {
	c := newCluster(objects, knowsServices)
	c.run(validator)
	return c.analyze()
}

// AnalyzeChange returns the findings that a change introduces in a cluster's objects. It omits the results of
// Istio's validation of individual objects.
//
// A finding that mentions other objects does not count as new if the object already had a finding with the same
// code. Istio's analyzers report only one conflict per object, and not always the same conflict.
//
// AnalyzeChange calls before only if there are findings after the change, which is rare.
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

// sortedFindings returns the analyzers' findings, sorted and deduplicated.
func (c *cluster) sortedFindings() []Finding {
	slices.SortFunc(c.findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Code, b.Code), cmp.Compare(a.Message, b.Message))
	})
	return slices.CompactFunc(c.findings, func(a, b Finding) bool { return a.id() == b.id() })
}

// run runs one analyzer. The analyzer may never have been tested with objects like these, so a panic is
// recovered and reported as a finding.
func (c *cluster) run(a analyzer) {
	defer func() {
		if p := recover(); p != nil {
			c.fail(fmt.Sprintf("%s failed: %s", a.Metadata().Name, resource.OneLine(fmt.Sprint(p))))
		}
	}()
	c.isGuess = a.isGuess
	a.Analyze(c)
}

// fail adds a finding that reports that the analysis is incomplete.
func (c *cluster) fail(reason string) {
	c.findings = append(c.findings, Finding{
		Code: msg.InternalError.Code(), Level: msg.InternalError.Level().String(), Message: "The analysis is incomplete: " + reason,
	})
}

// isAboutMissingObject reports whether m says that a referenced resource was not found.
func isAboutMissingObject(_ *cluster, m diag.Message) bool {
	return m.Type == msg.ReferencedResourceNotFound
}

// isAboutUnknownService reports whether m is a possibly false report of a missing host or port. The host may
// belong to one of the cluster's own Services. It may also be visible only to its clients' namespaces, because
// a generated ServiceEntry is exported to those namespaces regardless of which namespace contains the route.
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

// isAboutExistingSubset reports whether m says that a subset is missing although a DestinationRule in another
// namespace defines it. Istio's analyzer finds such subsets only for hosts that end in cluster.local.
func isAboutExistingSubset(c *cluster, m diag.Message) bool {
	host, subset, _ := strings.Cut(fmt.Sprint(m.Parameters[1]), "+")
	return strings.Contains(host, ".") && c.subsets()[hostSubset{host, subset}]
}
