package admit

import (
	"slices"
	"strconv"

	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An Object is an Istio or Kubernetes object that a cluster receives.
type Object struct {
	*resource.Config
	Unit      intent.Path // the Istio resource or generator result of a raw object; "" for a generated one
	IsForeign bool        // a cluster has reported it, and Unit is the service to which it applies
	IsHidden  bool        // the user may not see its name
	Doubt     string      // why it may not apply to the pods in question; "" if it does
}

// OfType returns a new list with the objects of one type.
func OfType(objects []Object, id resource.TypeID) []Object {
	return slices.DeleteFunc(slices.Clone(objects), func(o Object) bool { return o.Type.ID != id })
}

// splitByDoubt returns the objects of one type that are certain to apply, and those that may apply.
func splitByDoubt(objects []Object, id resource.TypeID) (certain, doubtful []Object) {
	for _, o := range objects {
		switch {
		case o.Type.ID != id:
		case o.Doubt == "":
			certain = append(certain, o)
		default:
			doubtful = append(doubtful, o)
		}
	}
	return certain, doubtful
}

// enforceDryRuns returns the dry-run AuthorizationPolicies in policies, with the dry-run annotation removed.
func enforceDryRuns(policies []Object) (enforced []Object) {
	for _, o := range policies {
		if IsDryRun(o) {
			config := *o.Config
			config.Annotations = nil
			o.Config = &config
			enforced = append(enforced, o)
		}
	}
	return enforced
}

// ClosesNamespace reports whether o is the policy that is generated for `undeclared: deny`.
func (o Object) ClosesNamespace() bool {
	return !o.IsRaw() && o.Labels[resource.ClosingPolicyLabel] != ""
}

// AreAllClosing reports whether there are ALLOW policies, and all of them only close the namespace.
func AreAllClosing(allows []Object) bool {
	return len(allows) > 0 && !slices.ContainsFunc(allows, func(o Object) bool { return !o.ClosesNamespace() })
}

// ActionOf returns the action of an AuthorizationPolicy. A dry-run policy only logs, so its action is AUDIT.
func ActionOf(o Object) security.AuthorizationPolicy_Action {
	if IsDryRun(o) {
		return security.AuthorizationPolicy_AUDIT
	}
	return o.Spec.(*security.AuthorizationPolicy).GetAction()
}

// IsDryRun reports whether proxies only log the verdicts of o.
func IsDryRun(o Object) bool {
	value, isSet := o.Annotations[resource.DryRunAnnotation]
	if !isSet { // ParseBool would allocate an error
		return false
	}
	isEnabled, err := strconv.ParseBool(value)
	return isEnabled && err == nil
}

// IsRaw reports whether a user or an external generator has written o.
func (o Object) IsRaw() bool { return o.Unit != "" }

// Cause returns the cause of a verdict that a raw policy determines.
func (o Object) Cause() response.Cause {
	if o.IsForeign {
		return response.CauseForeignPolicy
	}
	return response.CauseRawPolicy
}

// Title names the object for the reader.
func (o Object) Title() string {
	if o.IsHidden {
		return "another tenant's " + o.Type.Kind
	}
	return o.Type.Kind + " " + o.Namespace + "/" + o.Name
}

// Unevaluated reports that o has an effect that can't be evaluated. effect is a phrase such as "routes the
// calls".
func (o Object) Unevaluated(effect string) response.Unevaluated {
	u := response.Unevaluated{Text: o.Title() + " " + effect}
	if !o.IsHidden {
		u.Intent = o.Unit
	}
	return u
}

// HasTargets reports whether an object applies to the waypoints or gateways that it names, and not to pods.
func HasTargets(o Object) bool {
	single, ok := o.Spec.(interface {
		GetTargetRef() *apitype.PolicyTargetReference
	})
	return len(ambient.Targets(o.Spec)) > 0 || (ok && single.GetTargetRef() != nil)
}

// SelectorOf returns the labels of the pods that o selects. An empty result means all pods.
func SelectorOf(o Object) map[string]string {
	switch spec := o.Spec.(type) {
	case interface {
		GetSelector() *apitype.WorkloadSelector
	}:
		return spec.GetSelector().GetMatchLabels()
	case interface {
		GetWorkloadSelector() *networking.WorkloadSelector
	}:
		return spec.GetWorkloadSelector().GetLabels()
	case *networking.DestinationRule:
		return spec.GetWorkloadSelector().GetMatchLabels()
	}
	return nil
}
