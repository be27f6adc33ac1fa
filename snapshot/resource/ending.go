package resource

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// An Ending stands for consecutive rules of an ALLOW policy that end at the same time. A policy's endings describe its last rules.
type Ending struct {
	Until intent.Until
	Rules int
}

// FormatEndings returns the value of [v1.UntilAnnotation], as TIME=RULES,TIME=RULES.
func FormatEndings(endings []Ending) string {
	var entries []string
	for _, e := range endings {
		entries = append(entries, string(e.Until)+"="+strconv.Itoa(e.Rules))
	}
	return strings.Join(entries, ",")
}

// Endings returns the endings of an AuthorizationPolicy.
func (o *Resource) Endings() (endings []Ending) {
	for entry := range strings.SplitSeq(o.Annotations[v1.UntilAnnotation], ",") {
		until, count, _ := strings.Cut(entry, "=")
		if rules, err := strconv.Atoi(count); err == nil && rules > 0 {
			endings = append(endings, Ending{intent.Until(until), rules})
		}
	}
	return endings
}

// WithoutEnded returns a copy of an AuthorizationPolicy without the rules that end at one of the given times.
func (o *Resource) WithoutEnded(ended []intent.Until) (*Resource, error) {
	spec, err := o.Spec() // it keeps the fields that this release doesn't know
	if err != nil {
		return nil, err
	}
	policy := spec.(*security.AuthorizationPolicy)
	endings := o.Endings()
	end := len(policy.Rules)
	for _, e := range slices.Backward(endings) {
		start := end - e.Rules
		if start < 0 || policy.Action != security.AuthorizationPolicy_ALLOW { // removing other rules would widen the access
			return nil, fmt.Errorf("the annotation %s doesn't match the rules of AuthorizationPolicy %s", v1.UntilAnnotation, o.FullName())
		}
		if slices.Contains(ended, e.Until) {
			policy.Rules = slices.Delete(policy.Rules, start, end)
		}
		end = start
	}

	annotations := maps.Clone(o.Annotations)
	delete(annotations, v1.UntilAnnotation)
	if remaining := slices.DeleteFunc(endings, func(e Ending) bool { return slices.Contains(ended, e.Until) }); len(remaining) > 0 {
		annotations[v1.UntilAnnotation] = FormatEndings(remaining)
	}
	return NewResource(&Config{
		Type: o.Type, Namespace: o.Namespace, Name: o.Name,
		Labels: o.Labels, Annotations: annotations, CreatedAt: o.CreatedAt, Spec: policy,
	})
}
