package emco

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// These are the specs whose fields differ on EMCO's paths. The labels of each embedded spec are nil.
type (
	inboundSpec struct {
		v1.ServiceSpec
		AppLabel string         `json:"appLabel,omitempty"`
		Istio    *istioSettings `json:"istio,omitempty"` // only in requests
	}
	clientSpec struct {
		intent.ClientSpec
		AppLabel string `json:"appLabel,omitempty"`
	}
	outboundSpec struct {
		v1.ExternalServiceSpec
		AppLabel string `json:"appLabel,omitempty"`
	}
)

// SpecOf returns a stored spec in EMCO's format. It does not redact private keys.
func SpecOf(stored intent.Spec) intent.Spec {
	switch stored := stored.(type) {
	case *v1.ServiceSpec:
		spec := &inboundSpec{ServiceSpec: *stored, AppLabel: intent.FormatLabels(stored.Labels)}
		spec.Labels = nil
		return spec
	case *intent.ClientSpec:
		spec := &clientSpec{ClientSpec: *stored, AppLabel: intent.FormatLabels(stored.Labels)}
		spec.Labels = nil
		return spec
	case *v1.ExternalServiceSpec:
		spec := &outboundSpec{ExternalServiceSpec: *stored, AppLabel: intent.FormatLabels(stored.Labels)}
		spec.Labels = nil
		return spec
	case *v1.ClusterSpec: // see WithStatedValues
		spec := *stored
		if spec.NetworkName() == "" {
			spec.Network = nil
		}
		if !spec.ReportsFailedCalls() {
			spec.ReportFailedCalls = nil
		}
		return &spec
	}
	return stored
}

// storedSpec is the inverse of [SpecOf], and modifies spec. labelFault describes an invalid appLabel.
func storedSpec(spec intent.Spec) (_ intent.Spec, labelFault string) {
	switch spec := spec.(type) {
	case *inboundSpec:
		spec.Istio.copyTo(&spec.ServiceSpec)
		spec.Labels, labelFault = parseAppLabel(spec.AppLabel)
		return &spec.ServiceSpec, labelFault
	case *clientSpec:
		spec.Labels, labelFault = parseAppLabel(spec.AppLabel)
		return &spec.ClientSpec, labelFault
	case *outboundSpec:
		spec.Labels, labelFault = parseAppLabel(spec.AppLabel)
		return &spec.ExternalServiceSpec, labelFault
	}
	return spec, ""
}

// WithStatedValues returns a cluster record in which the omitted fields are empty. On EMCO's paths, a write replaces the
// whole record, and the cluster has its own Istio, so a join script must find nothing to fill in.
func WithStatedValues(st *state.State, record *intent.Object) *intent.Object {
	stated := *record
	empty := intent.IstioDefaults()
	if !rules.WithClusterDefaults(st, record.Path, record).ClusterSpec().IsTrustDomainAssumed {
		empty.TrustDomain = "" // the store keeps or chooses it
	}
	stated.Spec = record.ClusterSpec().WithOmittedFrom(empty)
	return &stated
}

// parseAppLabel parses key=value pairs that are separated by commas. EMCO's clients write only one pair, but they may
// send back the labels of a document.
func parseAppLabel(text string) (labels map[string]string, fault string) {
	if text == "" {
		return nil, ""
	}
	labels = map[string]string{}
	for pair := range strings.SplitSeq(text, ",") {
		key, value, isPair := strings.Cut(pair, "=")
		if !isPair {
			return nil, fmt.Sprintf("%q must be a label in the form key=value", field.Clip(pair))
		}
		if _, isRepeated := labels[key]; isRepeated {
			return nil, fmt.Sprintf("%q is specified more than once", field.Clip(key))
		}
		labels[key] = value
	}
	return labels, ""
}

// istioSettings is the form of a service's settings in the wiki of the Distributed Traffic Controller.
type istioSettings struct {
	LoadBalancing   *v1.LoadBalancing   `json:"loadbalancing"`
	CircuitBreaking *v1.CircuitBreaking `json:"circuitBreaking"`
	MutualTLS       string              `json:"mutualTLS"`
	SidecarProxy    string              `json:"sidecar-proxy"`
}

// copyTo sets the corresponding fields of service, unless they are already set. s may be nil.
func (s *istioSettings) copyTo(service *v1.ServiceSpec) {
	if s == nil {
		return
	}
	if s.LoadBalancing != nil || s.CircuitBreaking != nil {
		policy := cmp.Or(service.TrafficPolicy, &v1.TrafficPolicy{})
		policy.LoadBalancing = cmp.Or(policy.LoadBalancing, s.LoadBalancing)
		policy.CircuitBreaking = cmp.Or(policy.CircuitBreaking, s.CircuitBreaking)
		service.TrafficPolicy = policy
	}
	if s.MutualTLS != "" || s.SidecarProxy != "" {
		management := cmp.Or(service.Management, &v1.Management{})
		management.TLSType = cmp.Or(management.TLSType, s.MutualTLS)
		management.SidecarProxy = cmp.Or(management.SidecarProxy, s.SidecarProxy)
		service.Management = management
	}
}
