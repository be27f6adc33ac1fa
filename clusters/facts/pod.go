package facts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	revisionLabel      = "istio.io/rev"
	dnsCaptureVariable = "ISTIO_META_DNS_CAPTURE"
	dualStackVariable  = "ISTIO_DUAL_STACK"
)

// pod has the fields of a Pod that facts depend on.
type pod struct {
	Metadata metadata
	Spec     struct {
		ServiceAccountName         string
		HostNetwork                bool
		Containers, InitContainers []container
	}
	Status struct {
		Phase      string
		Conditions []condition
	}
}

type condition struct{ Type, Status string }

type container struct {
	Name  string
	Args  []string
	Env   []struct{ Name, Value string }
	Ports []struct {
		Name          string
		ContainerPort int
	}
}

// isActive reports whether the pod runs or is about to.
func (p *pod) isActive() bool {
	return p.Metadata.DeletionTimestamp == "" && p.Status.Phase != "Succeeded" && p.Status.Phase != "Failed"
}

func (p *pod) isReady() bool { return slices.Contains(p.Status.Conditions, condition{"Ready", "True"}) }

// hasLabels reports whether the pod has all of some labels.
func (p *pod) hasLabels(labels map[string]string) bool {
	for key, want := range labels {
		if value, ok := p.Metadata.Labels[key]; !ok || value != want {
			return false
		}
	}
	return true
}

// container returns the container with a name. A native sidecar is among the init containers.
func (p *pod) container(name string) (container, bool) {
	for _, c := range slices.Concat(p.Spec.Containers, p.Spec.InitContainers) {
		if c.Name == name {
			return c, true
		}
	}
	return container{}, false
}

// portNumber returns the number of a named port, or 0.
func (p *pod) portNumber(name string) int {
	for _, c := range slices.Concat(p.Spec.Containers, p.Spec.InitContainers) {
		for _, port := range c.Ports {
			if port.Name == name {
				return port.ContainerPort
			}
		}
	}
	return 0
}

func (p *pod) facts() intent.PodFacts {
	labels := p.Metadata.Labels
	out := intent.PodFacts{
		ServiceAccount: cmp.Or(p.Spec.ServiceAccountName, "default"), UsesHostNetwork: p.Spec.HostNetwork,
		HasInjectionLabel: labels["sidecar.istio.io/inject"] == "true" || labels[revisionLabel] != "",
	}
	if proxy, ok := p.container("istio-proxy"); ok {
		out.DataPlane, out.DNSCapture = intent.Sidecar, isTrue(proxy.variable(dnsCaptureVariable))
	} else if p.Metadata.Annotations.Redirection == "enabled" {
		out.DataPlane = intent.Ambient
	}
	return out
}

func (p *pod) istiodFacts() intent.IstiodFacts {
	c, _ := p.container("discovery")
	return intent.IstiodFacts{
		Namespace: p.Metadata.Namespace, Revision: cmp.Or(p.Metadata.Labels[revisionLabel], "default"),
		ClusterDomain: cmp.Or(c.flag("domain"), "cluster.local"), AcceptsAnyTrustDomain: isTrue(c.variable("PILOT_SKIP_VALIDATE_TRUST_DOMAIN")),
		DualStack: isTrue(c.variable(dualStackVariable)),
	}
}

// variable returns the value of an environment variable. Of several, the last one counts.
func (c container) variable(name string) (value string) {
	for _, v := range c.Env {
		if v.Name == name {
			value = v.Value
		}
	}
	return value
}

// flag returns the value of a command-line flag. Of several, the last one counts.
func (c container) flag(name string) (value string) {
	for i, arg := range c.Args {
		if v, ok := strings.CutPrefix(arg, "--"+name+"="); ok {
			value = v
		} else if i > 0 && c.Args[i-1] == "--"+name {
			value = arg
		}
	}
	return value
}

// isTrue reads a Boolean variable as Istio does.
func isTrue(text string) bool {
	value, err := strconv.ParseBool(text)
	return err == nil && value
}
