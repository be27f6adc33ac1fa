package emco

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// clientSpec is a client on EMCO's paths. The labels of the embedded spec are nil.
type clientSpec struct {
	intent.ClientSpec
	AppLabel string `json:"appLabel,omitempty"`
}

// outboundSpec is an external service on EMCO's paths. Like [inboundSpec], it embeds no document type.
type outboundSpec struct {
	App                 string                 `json:"app"`
	ExternalServiceName string                 `json:"externalServiceName,omitempty"`
	Port                int                    `json:"port"`
	Protocol            v1.Protocol            `json:"protocol,omitempty"`
	Resolution          string                 `json:"resolution,omitempty"`
	Endpoints           []string               `json:"endpoints,omitempty"`
	TLS                 *v1.ExternalServiceTLS `json:"tls,omitempty"`
	EgressGateway       bool                   `json:"egressGateway,omitempty"`
	AppLabel            string                 `json:"appLabel,omitempty"`
}

// SpecOf returns a stored spec in EMCO's format. It does not redact private keys.
func SpecOf(stored intent.Spec) any {
	switch stored := stored.(type) {
	case *v1.ServiceSpec:
		return newInboundSpec(stored)
	case *intent.ClientSpec:
		spec := &clientSpec{ClientSpec: *stored, AppLabel: intent.FormatLabels(stored.Labels)}
		spec.Labels = nil
		return spec
	case *v1.ExternalServiceSpec:
		return &outboundSpec{
			App:                 stored.App,
			AppLabel:            intent.FormatLabels(stored.Labels),
			ExternalServiceName: stored.Host,
			Port:                stored.Port,
			Protocol:            stored.Protocol,
			Resolution:          stored.Resolution,
			Endpoints:           stored.Endpoints,
			TLS:                 stored.TLS,
			EgressGateway:       stored.EgressGateway,
		}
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

// storedSpec is the inverse of [SpecOf], and modifies spec. It adds to v the invalid values that the result can't express.
func storedSpec(spec any, v *field.Violations) intent.Spec {
	switch spec := spec.(type) {
	case *inboundSpec:
		return spec.service(v)
	case *clientSpec:
		spec.Labels = parseAppLabel(spec.AppLabel, v)
		return &spec.ClientSpec
	case *outboundSpec:
		return &v1.ExternalServiceSpec{
			App:           spec.App,
			Labels:        parseAppLabel(spec.AppLabel, v),
			Host:          spec.ExternalServiceName,
			Port:          spec.Port,
			Protocol:      spec.Protocol,
			Resolution:    spec.Resolution,
			Endpoints:     spec.Endpoints,
			TLS:           spec.TLS,
			EgressGateway: spec.EgressGateway,
		}
	}
	return spec.(intent.Spec)
}

// pointerOf translates a JSON pointer into an object with spec to one into EMCO's format.
func pointerOf(spec intent.Spec, pointer string) string {
	if service, isService := spec.(*v1.ServiceSpec); isService {
		return inboundPointer(service, pointer)
	}
	if _, isExternal := spec.(*v1.ExternalServiceSpec); isExternal && pointer == "/spec/host" {
		return "/spec/externalServiceName"
	}
	return pointer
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
func parseAppLabel(text string, spec *field.Violations) map[string]string {
	if text == "" {
		return nil
	}
	labels := map[string]string{}
	for pair := range strings.SplitSeq(text, ",") {
		key, value, isPair := strings.Cut(pair, "=")
		if !isPair {
			spec.In("appLabel").Add("%q must be a label in the form key=value", field.Clip(pair))
			return nil
		}
		if _, isRepeated := labels[key]; isRepeated {
			spec.In("appLabel").Add("%q is specified more than once", field.Clip(key))
			return nil
		}
		labels[key] = value
	}
	return labels
}

// withStoredAdmittedBy returns client with the admittedBy of stored, which may be nil, unless client has its own. EMCO's callers don't
// know the field, and no confirmation would stop them from admitting the client everywhere.
func withStoredAdmittedBy(stored, client *intent.Object) (*intent.Object, error) {
	if stored == nil || stored.ClientSpec().AdmittedBy == nil || client.ClientSpec().AdmittedBy != nil {
		return client, nil
	}
	next, spec := *client, *client.ClientSpec()
	spec.AdmittedBy = stored.ClientSpec().AdmittedBy
	next.Spec = &spec
	return &next, next.Validate()
}
