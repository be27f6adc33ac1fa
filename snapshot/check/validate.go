package check

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/validation"
	"istio.io/istio/pkg/config/validation/envoyfilter"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// validators holds Istio's own validation function for each type that istiod accepts over xDS.
var validators = [resource.TypeCount]validation.ValidateFunc{
	resource.ServiceEntry:          validation.ValidateServiceEntry,
	resource.WorkloadEntry:         validation.ValidateWorkloadEntry,
	resource.WorkloadGroup:         validation.ValidateWorkloadGroup,
	resource.DestinationRule:       validation.ValidateDestinationRule,
	resource.Gateway:               validation.ValidateGateway,
	resource.VirtualService:        validation.ValidateVirtualService,
	resource.Sidecar:               validation.ValidateSidecar,
	resource.EnvoyFilter:           envoyfilter.ValidateEnvoyFilter,
	resource.ProxyConfig:           validation.ValidateProxyConfig,
	resource.PeerAuthentication:    validation.ValidatePeerAuthentication,
	resource.RequestAuthentication: validation.ValidateRequestAuthentication,
	resource.AuthorizationPolicy:   validation.ValidateAuthorizationPolicy,
	resource.Telemetry:             validation.ValidateTelemetry,
	resource.WasmPlugin:            validation.ValidateWasmPlugin,
	resource.TrafficExtension:      validation.ValidateTrafficExtension,
}

// Validate runs Istio's own validation on an object. Objects from other APIs are checked only for unknown
// fields and wrong types. The error message is a single line.
func Validate(r *resource.Config) error {
	_, err := ValidateWithWarning(r)
	return err
}

// ValidateWithWarning is like Validate, and also returns Istio's warning.
func ValidateWithWarning(r *resource.Config) (warning string, err error) {
	w, rejection := RunValidator(r)
	if w != nil {
		warning = resource.OneLine(w.Error())
	}
	if rejection != nil {
		return warning, fmt.Errorf("%s", resource.OneLine(rejection.Error()))
	}
	return warning, nil
}

// RunValidator returns the warning and the error from Istio's own validation, unmodified. Each may wrap several
// errors. If the validator panics, the object is rejected.
func RunValidator(r *resource.Config) (warning, rejection error) {
	defer func() {
		if p := recover(); p != nil {
			rejection = fmt.Errorf("validation of this %s failed: %s", r.Type.Kind, resource.OneLine(fmt.Sprint(p)))
		}
	}()
	if !r.Type.IsXDS() {
		return nil, kubernetes.CheckFields(r.Type, r.Spec.(*structpb.Struct))
	}
	return validators[r.Type.ID](config.Config{
		Meta: config.Meta{
			GroupVersionKind: config.GroupVersionKind{Group: r.Type.Group, Version: r.Type.Version, Kind: r.Type.Kind},
			Name:             r.Name,
			Namespace:        r.Namespace,
			Labels:           r.Labels,
			Annotations:      r.Annotations,
		},
		Spec: r.Spec,
	})
}

// ValidateDeliverable returns an error if an object is too large or fails Istio's validation.
func ValidateDeliverable(r *resource.Config) error {
	if err := cmp.Or(ValidateSize(r), validateServerName(r)); err != nil {
		return err
	}
	if err := Validate(r); err != nil {
		return fmt.Errorf("is rejected by Istio: %w", err)
	}
	return nil
}

// maxValidated is how many hashes of valid specs are kept, at 32 bytes each.
const maxValidated = 100_000

// validated caches the hashes of specs that are known to be valid. Istio's validation is slow, a write leaves
// most objects unchanged, and many clusters receive identical objects.
var validated struct {
	mu    sync.Mutex
	specs map[[sha256.Size]byte]struct{}
}

// ValidateForCluster returns an error if a generated object is too large or fails Istio's validation.
func ValidateForCluster(r *resource.Config, unit *intent.Object, cluster intent.Path) error {
	key := sha256.Sum256([]byte(r.Type.Kind + "\x00" + resource.MustMarshal(withoutSelector(r.Spec))))
	validated.mu.Lock()
	_, known := validated.specs[key]
	validated.mu.Unlock()
	if known {
		return nil
	}
	if err := ValidateDeliverable(r); err != nil {
		return NewRejection(r, unit, cluster, err)
	}
	validated.mu.Lock()
	defer validated.mu.Unlock()
	if validated.specs == nil || len(validated.specs) >= maxValidated {
		validated.specs = map[[sha256.Size]byte]struct{}{}
	}
	validated.specs[key] = struct{}{}
	return nil
}

// withoutSelector returns the part of an EnvoyFilter that many services have in common, and any other spec unchanged.
// Patches are by far the slowest to validate, and the selector is also validated in the policies for the same pods.
func withoutSelector(spec proto.Message) proto.Message {
	if filter, isFilter := spec.(*networking.EnvoyFilter); isFilter && filter.WorkloadSelector != nil {
		return &networking.EnvoyFilter{ConfigPatches: filter.ConfigPatches, TargetRefs: filter.TargetRefs, Priority: filter.Priority}
	}
	return spec
}

// NewRejection returns the error that rejects unit because its object r can't be delivered to cluster.
func NewRejection(r *resource.Config, unit *intent.Object, cluster intent.Path, reason error) error {
	place := "/spec"
	if unit.Kind() == intent.KindIstioResource {
		place = "/spec/resource/spec"
	}
	return &intent.Error{
		Kind: intent.Invalid, Path: unit.Path,
		Detail: fmt.Sprintf("the %s %s/%s can't be delivered to cluster %s",
			r.Type.Kind, r.Namespace, r.Name, cluster.ShortClusterName()),
		Violations: []field.Violation{{Field: place, Message: reason.Error()}},
	}
}
