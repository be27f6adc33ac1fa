package analysis

import (
	"errors"

	"github.com/hashicorp/go-multierror"
	networking "istio.io/api/networking/v1alpha3"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/analysis"
	"istio.io/istio/pkg/config/analysis/diag"
	"istio.io/istio/pkg/config/analysis/msg"
	istioresource "istio.io/istio/pkg/config/resource"
	"istio.io/istio/pkg/config/schema/gvk"
	"istio.io/istio/pkg/config/validation"

	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// certificateVerificationAnalyzer finds DestinationRules that originate TLS without verifying the server. It
// replaces Istio's destinationrule.CaCertificateAnalyzer.
type certificateVerificationAnalyzer struct{}

// Metadata implements Istio's analysis.Analyzer.
func (certificateVerificationAnalyzer) Metadata() analysis.Metadata {
	return analysis.Metadata{Name: "destinationrule.CaCertificateAnalyzer", Inputs: []config.GroupVersionKind{gvk.DestinationRule}}
}

// Analyze implements Istio's analysis.Analyzer.
func (certificateVerificationAnalyzer) Analyze(c analysis.Context) {
	c.ForEach(gvk.DestinationRule, func(r *istioresource.Instance) bool {
		rule := r.Message.(*networking.DestinationRule)
		name := r.Metadata.FullName
		isUnverified := func(tls *networking.ClientTLSSettings) bool {
			isSimpleOrMutual := tls.GetMode() == networking.ClientTLSSettings_SIMPLE || tls.GetMode() == networking.ClientTLSSettings_MUTUAL
			// sidecars use credentialName only if the rule has a workloadSelector
			hasCredential := tls.GetCredentialName() != "" && rule.WorkloadSelector != nil
			return isSimpleOrMutual && tls.GetCaCertificates() == "" && !hasCredential
		}
		if tls := rule.GetTrafficPolicy().GetTls(); isUnverified(tls) {
			c.Report(gvk.DestinationRule, msg.NewNoServerCertificateVerificationDestinationLevel(r, name.String(),
				name.Namespace.String(), tls.Mode.String(), rule.Host))
		}
		for _, port := range rule.GetTrafficPolicy().GetPortLevelSettings() {
			if isUnverified(port.Tls) {
				c.Report(gvk.DestinationRule,
					msg.NewNoServerCertificateVerificationPortLevel(r, name.String(), name.Namespace.String(),
						port.Tls.Mode.String(), rule.Host, port.GetPort().String()))
			}
		}
		return true
	})
}

// validationAnalyzer reports the result of Istio's validation for each object. It replaces Istio's
// schema.ValidationAnalyzer.
type validationAnalyzer struct{}

// Metadata implements Istio's analysis.Analyzer.
func (validationAnalyzer) Metadata() analysis.Metadata {
	return analysis.Metadata{Name: "schema.ValidationAnalyzer"}
}

// Analyze implements Istio's analysis.Analyzer.
func (validationAnalyzer) Analyze(c analysis.Context) {
	for _, t := range resource.XDSTypes {
		kind := config.GroupVersionKind{Group: t.Group, Version: t.Version, Kind: t.Kind}
		c.ForEach(kind, func(r *istioresource.Instance) bool {
			about := r.Origin.(*origin)
			if about.isGenerated() {
				return true // it was validated before its intent was stored
			}
			warning, rejection := check.RunValidator(about.Config)
			for _, err := range singleErrors(rejection) {
				c.Report(kind, msg.NewSchemaValidationError(r, err))
			}
			for _, err := range singleErrors(warning) {
				c.Report(kind, newValidationWarning(r, err))
			}
			return true
		})
	}
}

// newValidationWarning returns the message for a warning of Istio's validation.
func newValidationWarning(r *istioresource.Instance, err error) diag.Message {
	var precise *validation.AnalysisAwareError
	if errors.As(err, &precise) {
		switch precise.Type {
		case "VirtualServiceUnreachableRule":
			return diag.NewMessage(msg.VirtualServiceUnreachableRule, r, precise.Parameters...)
		case "VirtualServiceIneffectiveMatch":
			return diag.NewMessage(msg.VirtualServiceIneffectiveMatch, r, precise.Parameters...)
		}
	}
	return msg.NewSchemaWarning(r, err)
}

// singleErrors splits an error from Istio's validation into its individual errors.
func singleErrors(err error) []error {
	var list *multierror.Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &list):
		return list.Errors
	}
	return []error{err}
}
