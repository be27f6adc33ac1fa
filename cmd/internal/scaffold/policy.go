package scaffold

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A policy is an AuthorizationPolicy with the action ALLOW that may apply to the namespace's pods.
// See docs/design/policy-conversion.md.
type policy struct {
	name       string     // as in a message
	selector   labels.Set // empty for all pods
	rules      []json.RawMessage
	isMeshWide bool
	obstacle   error // why none of the rules can be converted, or nil
}

func (p *policy) String() string { return p.name }

// findPolicies returns the enforced ALLOW policies of a namespace and of Istio's root namespace.
func findPolicies(m *manifests, namespace, rootNamespace string) (policies []*policy, _ error) {
	for _, o := range slices.Concat(m.objects, m.importedObjects()) {
		place := cmp.Or(o.GetNamespace(), namespace)
		isInReach := place == namespace || place == rootNamespace
		isDryRun, _ := strconv.ParseBool(o.GetAnnotations()[resource.DryRunAnnotation])
		isAllow := slices.Contains([]string{"", "ALLOW", "0"}, text(o.Object, "spec", "action"))
		isEnforcedAllow := groupKindOf(o) == "AuthorizationPolicy.security.istio.io" && isAllow && !isDryRun
		if !isEnforcedAllow || !isInReach {
			continue
		}

		var spec struct {
			Selector struct{ MatchLabels labels.Set }
			Rules    []json.RawMessage
		}
		if err := decodeField(o, &spec, "spec"); err != nil {
			return nil, fmt.Errorf("%s %q: %w", o.GetKind(), o.GetName(), err)
		}
		p := &policy{
			name:       o.GetKind() + " " + place + "/" + o.GetName(),
			selector:   spec.Selector.MatchLabels,
			rules:      spec.Rules,
			isMeshWide: place == rootNamespace,
		}
		targets := slices.Concat(find(o.Object, "spec", "targetRef"), find(o.Object, "spec", "targetRefs"))
		switch {
		case len(targets) > 0:
			if !slices.ContainsFunc(targets, func(target object) bool { return !m.isIngressTarget(target, place) }) {
				continue
			}
			p.obstacle = errors.New("the policy may be attached to a waypoint")
		case o.GetAnnotations()[resource.IntentsAnnotation] != "":
			p.obstacle = errors.New("Meshwright already manages the policy") //nolint:staticcheck // It begins with a proper noun.
		case o.GetLabels()["istio.io/rev"] != "":
			p.obstacle = errors.New("the policy applies to only one Istio revision")
		}
		policies = append(policies, p)
	}
	return policies, nil
}

// selects reports whether the policy certainly applies to the pods of w.
func (p *policy) selects(w *workload) bool { return len(p.selector) == 0 || w.hasLabels(p.selector) }

// maySelect is like selects, but assumes that the labels that Istio and Kubernetes add to a pod match.
func (p *policy) maySelect(w *workload) bool {
	for key, want := range p.selector {
		value, isSet := w.Template.Labels[key]
		isAddedLater := strings.Contains(key, "istio.io/") || strings.HasPrefix(key, "topology.") || slices.Contains(controllerLabels, key)
		if (isSet && value != want) || (!isSet && !isAddedLater) {
			return false
		}
	}
	return true
}

// restrictApps records, for each app with a service, the policies that may select its pods.
func (g *group) restrictApps(m *manifests, policies []*policy) {
	for _, p := range policies {
		for _, a := range g.apps {
			if len(a.services) > 0 && slices.ContainsFunc(m.allPodsWith(a.labels), p.maySelect) {
				a.policies = append(a.policies, p)
			}
		}
	}
}

// convertPolicy turns the rules of p into clients, and says what the user must do with the policy.
func (g *group) convertPolicy(m *manifests, p *policy) {
	apps := slices.DeleteFunc(g.sortedApps(), func(a *app) bool { return !slices.Contains(a.policies, p) })
	if len(apps) == 0 {
		if !p.isMeshWide {
			g.todos.add("%s was not converted, because it selects no pods that have a Service document. Keep it.", p)
		}
		return
	}

	var converted []string // the numbers of the rules that all apps have as clients
	for i, text := range p.rules {
		isConverted := true
		for _, a := range apps {
			if err := g.convertRule(m, p, text, a); err != nil {
				isConverted = false
				a.services[0].todos.add("Rule %d of %s was not converted, because %v.", i+1, p, err)
			}
		}
		if isConverted {
			converted = append(converted, strconv.Itoa(i+1))
		}
	}

	outcome := p.describeOutcome(m, apps, converted)
	for _, a := range apps {
		a.services[0].notes.add("%s", outcome)
	}
}

// describeOutcome says whether the policy is covered, and what to do with it. apps are the apps that it may select, and converted are
// the numbers of its converted rules.
func (p *policy) describeOutcome(m *manifests, apps []*app, converted []string) string {
	undescribed := slices.DeleteFunc(slices.Concat(m.workloads, m.otherPods), func(w *workload) bool {
		return !p.maySelect(w) || slices.ContainsFunc(apps, func(a *app) bool { return w.hasLabels(a.labels) })
	})
	keep := "Keep it"
	if len(converted) > 0 {
		keep += ". While it admits a client, revoking that client has no effect"
	}

	switch {
	case p.obstacle != nil:
		return fmt.Sprintf("%s is not covered, because %v. Keep it.", p, p.obstacle)
	case p.isMeshWide || len(p.selector) == 0:
		return fmt.Sprintf("%s is not covered, because it also applies to other pods. %s.", p, keep)
	case len(undescribed) > 0:
		return fmt.Sprintf("%s is not covered, because no Service document describes %s. %s.", p, listWorkloads(undescribed), keep)
	case slices.ContainsFunc(apps, func(a *app) bool { return a.hasDocument }):
		return fmt.Sprintf("%s is not covered, because it selects pods that already have a Service document. Keep it.", p)
	case len(converted) == len(p.rules):
		return fmt.Sprintf("%s is covered. Delete it after the clients are enforced.", p)
	case len(converted) == 0:
		return fmt.Sprintf("%s is not covered, because it has no converted rule. Keep it.", p)
	}
	return fmt.Sprintf("%s is partly converted. After the clients are enforced, remove its converted rules (%s), and import the rest.",
		p, strings.Join(converted, ", "))
}

// convertRule adds the callers of one of p's rules to the services of a. The error says, as a clause, why it has added none.
func (g *group) convertRule(m *manifests, p *policy, text json.RawMessage, a *app) error {
	r, err := parseRule(text)
	if err := cmp.Or(p.obstacle, err); err != nil {
		return err
	}
	pods := m.allPodsWith(a.labels)
	if slices.ContainsFunc(pods, func(w *workload) bool { return !w.isJob() && !p.selects(w) }) {
		return fmt.Errorf("the policy may select only some pods of app %s", a.name)
	}
	if r.needsHTTP() && slices.ContainsFunc(pods, m.isAmbient) {
		return errors.New("it has methods or paths, so it allows nothing in ambient mode")
	}
	if err := r.checkPorts(a); err != nil {
		return err
	}
	if i := slices.IndexFunc(r.callers, func(id identity) bool { return slices.Contains(g.replacedAccounts, id) }); i >= 0 {
		return fmt.Errorf("the patch replaces service account %s: name the new accounts in the policy, and run init again",
			r.callers[i].account)
	}

	for _, id := range r.callers {
		if r.allowsAllCalls() && id.includes(identity{g.namespace, a.account}) && !a.hasDocument {
			a.peers = v1.ReplicasAllow
		}
		for _, s := range a.services {
			if allow := r.allowList(s); allow == nil || len(allow) > 0 {
				s.granted = append(s.granted, grant{g.clientFor(m, id), allow, p})
			}
		}
	}
	return nil
}
