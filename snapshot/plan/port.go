package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
)

// TargetPorts returns the target ports of ports, sorted and without duplicates.
func TargetPorts(ports []v1.ServicePort) []string {
	var out []string
	for _, port := range ports {
		out = append(out, strconv.Itoa(port.PodPort()))
	}
	return sorted.Unique(out)
}

// CommonPorts returns the subset of ports that the service other also targets.
func CommonPorts(ports []string, other *intent.Object) []string {
	theirs := TargetPorts(other.ServiceSpec().AllPorts())
	return slices.DeleteFunc(slices.Clone(ports), func(port string) bool { return !slices.Contains(theirs, port) })
}

// TransportProtocol returns TCP or UDP.
func TransportProtocol(p v1.ServicePort) string {
	if p.Protocol == "UDP" {
		return "UDP"
	}
	return "TCP"
}

func hasTLSPort(ports []v1.ServicePort) bool {
	return slices.ContainsFunc(ports, func(port v1.ServicePort) bool { return port.Protocol.IsTLS() })
}

// describePorts formats ports for use in a message.
func describePorts(ports []v1.ServicePort) string {
	words := make([]string, len(ports))
	for i, port := range ports {
		words[i] = fmt.Sprintf("%d/%s", port.Port, TransportProtocol(port))
	}
	return NamePorts(words)
}

// NamePorts returns a text such as "port 80" or "ports 80, 81".
func NamePorts(ports []string) string {
	if len(ports) == 1 {
		return "port " + ports[0]
	}
	return "ports " + strings.Join(ports, ", ")
}
