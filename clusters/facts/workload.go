package facts

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/api/intent"
)

// service has the fields of a Service that facts depend on.
type service struct {
	Metadata struct{ Name string }
	Spec     struct {
		Type        string
		Selector    map[string]string
		ExternalIPs []string
		Ports       []servicePort
	}
	Status struct {
		LoadBalancer struct {
			Ingress []struct{ IP, Hostname string }
		}
	}
}

type servicePort struct {
	Name, Protocol, AppProtocol string
	Port, NodePort              int
	TargetPort                  intstr.IntOrString
}

// PortProtocol returns the protocol that Istio reads from a Service's port, or "" if it has to guess.
func PortProtocol(portName, appProtocol string) intent.Protocol {
	name := strings.ToUpper(cmp.Or(appProtocol, portName))
	switch {
	case name == "KUBERNETES.IO/H2C":
		return "HTTP2"
	case name == "KUBERNETES.IO/WS":
		return "HTTP"
	case name == "KUBERNETES.IO/WSS":
		return "HTTPS"
	case strings.HasPrefix(name, "GRPC-WEB"):
		return "GRPC-WEB"
	}
	if prefix, _, _ := strings.Cut(name, "-"); intent.Protocol(prefix).IsKnown() {
		return intent.Protocol(prefix)
	}
	return ""
}

// workloadTally sums up the pods of a namespace for one workload, so that no pod has to be kept.
type workloadTally struct {
	workload intent.Workload
	labels   map[string]string
	service  *service // nil: there is none

	pods            map[intent.PodFacts]bool
	hasReadyPod     bool
	hasSelectedPod  bool             // the Service selects a pod of the workload
	hasOtherPod     bool             // the Service selects another pod
	numbersOfTarget map[string][]int // by the name of a target port
}

func newWorkloadTally(w intent.Workload) *workloadTally {
	t := &workloadTally{workload: w, labels: map[string]string{}, pods: map[intent.PodFacts]bool{}, numbersOfTarget: map[string][]int{}}
	for label := range strings.SplitSeq(w.Selector, ",") {
		key, value := intent.SplitLabel(label)
		t.labels[key] = value
	}
	return t
}

func (t *workloadTally) add(p *pod) {
	isOwn := p.hasLabels(t.labels)
	if isOwn {
		t.pods[p.facts()] = true
		t.hasReadyPod = t.hasReadyPod || p.isReady()
	}
	if t.service == nil || len(t.service.Spec.Selector) == 0 || !p.hasLabels(t.service.Spec.Selector) {
		return
	}
	t.hasSelectedPod, t.hasOtherPod = t.hasSelectedPod || isOwn, t.hasOtherPod || !isOwn
	for _, port := range t.service.Spec.Ports {
		if name := port.TargetPort.StrVal; name != "" {
			if number := p.portNumber(name); !slices.Contains(t.numbersOfTarget[name], number) {
				t.numbersOfTarget[name] = append(t.numbersOfTarget[name], number)
			}
		}
	}
}

func (t *workloadTally) facts(nodeAddresses []string) intent.WorkloadFacts {
	out := intent.WorkloadFacts{Workload: t.workload, Pods: distinct(slices.Collect(maps.Keys(t.pods))), HasReadyPod: t.hasReadyPod}
	if t.service == nil {
		return out
	}
	spec := t.service.Spec
	// The endpoints of a Service without a selector are its owner's business.
	s := &intent.ServiceFacts{MissesPods: len(spec.Selector) > 0 && len(t.pods) > 0 && !t.hasSelectedPod, HasOtherPods: t.hasOtherPod}
	for _, port := range spec.Ports {
		if port.Protocol != "TCP" {
			continue
		}
		p := intent.PortFacts{Port: port.Port, Protocol: PortProtocol(port.Name, port.AppProtocol), TargetPorts: []int{int(port.TargetPort.IntVal)}}
		if name := port.TargetPort.StrVal; name != "" {
			p.TargetPorts = distinct(t.numbersOfTarget[name])
		}
		if t.workload.IsGateway {
			p.NodePort = port.NodePort
		}
		s.Ports = append(s.Ports, p)
	}
	s.Ports = distinct(s.Ports)
	if t.workload.IsGateway {
		s.Addresses = slices.Clone(spec.ExternalIPs)
		for _, ingress := range t.service.Status.LoadBalancer.Ingress {
			s.Addresses = append(s.Addresses, cmp.Or(ingress.IP, ingress.Hostname))
		}
		s.Addresses = distinct(s.Addresses)
		if spec.Type == "NodePort" {
			s.NodeAddresses = nodeAddresses
		}
	}
	out.Service = s
	return out
}
