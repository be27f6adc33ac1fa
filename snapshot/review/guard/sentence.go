package guard

import (
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

func describePorts(ports []int) string {
	var words []string
	for _, port := range ports {
		if port == otherPort {
			words = append(words, "the ports that no service lists")
		} else {
			words = append(words, "port "+strconv.Itoa(port))
		}
	}
	return wording.JoinWith(words, " and ")
}

// describeCallers returns the start of a sentence about the callers that can reach the port.
func (s portState) describeCallers() string {
	switch {
	case s.hasNetworkPolicy:
		return "every caller that a NetworkPolicy admits could connect to"
	case !s.requiresMutualTLS && !s.refusesPlaintext:
		return "anyone could call"
	case !s.refusesMesh:
		return "every workload in the mesh could call"
	case !s.requiresMutualTLS:
		return "callers without mutual TLS could connect to"
	}
	return "every pod could connect to"
}

func describePolicy(o admit.Object) string {
	if o.IsRaw() {
		return o.Title()
	}
	if client := clientOf(o); client != "" {
		return describeDenyRules(client)
	}
	return "the jwt setting of service " + o.Origins[0].Name()
}

func describeDenyRules(client intent.Path) string { return "the deny rules of client " + client.Name() }
