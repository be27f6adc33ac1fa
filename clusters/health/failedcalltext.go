package health

import (
	"cmp"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// describe returns a sentence about the calls, and what to do.
func (c *failedCall) describe() (message, fix string) {
	subject := "Calls"
	if c.Method != "" {
		subject = c.Method + " " + c.Path + " requests"
	}
	problem, fix := c.describeProblem()
	fix = cmp.Or(c.fix, fix)
	message = fmt.Sprintf("%s from %s to %s %s.", subject, c.describeCaller(), c.describeCallee(), problem)
	if c.Address != "" && c.Method != "" && c.allowedBy != "" {
		fix = "The requests' Host header does not name the service, so the sidecar can't route them or use mutual TLS. If the caller is a reverse proxy, let it send the service's name as the Host."
	}
	if c.IsIncoming && c.port == 0 && c.service != "" && fix != "" {
		fix = fmt.Sprintf("No intent declares pod port %d. If these calls are legitimate, add the port to the service's ports or openPorts.",
			c.Port)
		if c.client == c.reporterApp {
			fix = fmt.Sprintf("The app's pods call each other. List port %d in a headless Service with `appProtocol: tcp`, so that they use mutual TLS.",
				c.Port)
		}
	}
	return message, fix
}

func (c *failedCall) describeTime() string {
	if c.IsPersistent {
		return describeReport(c.lastSeen)
	}
	return "The last known failure was at " + c.lastSeen.Format(time.RFC3339) + "."
}

// describeReport doesn't call its argument the time of the last failure, because agents rarely refresh that time.
func describeReport(at time.Time) string {
	return "This finding was reported at " + at.UTC().Format(time.RFC3339) + ". It " + clearsSoon + "."
}

func (c *failedCall) describeCaller() string {
	switch {
	case c.client.name != "" && c.port != 0 && c.client.group.Project() == c.service.Project(): // the callee names the project
		return c.client.name
	case c.client.name != "":
		return c.client.group.Project().Name() + "/" + c.client.name
	case !c.IsIncoming:
		return c.describeReporter()
	case c.Caller.Name != "":
		return c.identity()
	}
	return c.source()
}

func (c *failedCall) describeReporter() string {
	if c.isAtIngress {
		return "the ingress gateway"
	}
	return cmp.Or(c.reporterApp.name, "the pods with the label "+describePods(intent.Workload{
		Namespace: c.Reporter.Namespace,
		Selector:  c.Reporter.Selector,
	}))
}

func (c *failedCall) describeCallee() string {
	switch {
	case c.port != 0:
		return fmt.Sprintf("%s/%s:%d", c.service.Project().Name(), c.service.Name(), c.port)
	case c.IsIncoming && c.Host != "":
		return fmt.Sprintf("%s:%d at %s", c.Host, c.Port, c.describeReporter())
	case c.IsIncoming:
		return fmt.Sprintf("port %d of %s", c.Port, c.describeReporter())
	case c.Host != "":
		return fmt.Sprintf("%s:%d", c.Host, c.Port)
	case c.virtualHost != "":
		return fmt.Sprintf("%s:%d", c.virtualHost, c.Port)
	case c.Address != "":
		return net.JoinHostPort(c.Address, strconv.Itoa(c.Port))
	case c.Peer.Namespace != "": // the pod may belong to another tenant
		return fmt.Sprintf("port %d of a pod's address", c.Port)
	case c.IsPeerNode:
		return fmt.Sprintf("port %d of a node", c.Port)
	}
	return fmt.Sprintf("port %d of an undeclared destination", c.Port)
}

func (c *failedCall) identity() string {
	if c.Caller.Name == "" {
		return ""
	}
	return c.TrustDomain + "/ns/" + c.Caller.Namespace + "/sa/" + c.Caller.Name
}

// source describes the origin of an incoming call that has no identity.
func (c *failedCall) source() string {
	switch {
	case !c.IsIncoming || c.Caller.Name != "":
		return ""
	case c.IsPeerNode:
		return "a node"
	case c.Peer.Namespace != "":
		return "a pod in namespace " + c.Peer.Namespace
	}
	return "an unknown address"
}

func (c *failedCall) describeProblem() (problem, fix string) {
	const declare = "If the calls are legitimate, allow them in the service's clients."
	switch c.Reason {
	case intent.FailureDenied:
		if c.allowedBy != "" && c.mayPredateRules() {
			return "were denied, possibly before the intents allowed them", ""
		}
		if c.allowedBy != "" {
			return "are denied, although the intents allow them", "Look for a policy that Meshwright does not manage, and for a proxy with an old configuration."
		}
		return "are denied", declare
	case intent.FailureAudited:
		if c.allowedBy != "" {
			return "pass, and match a dry-run policy that Meshwright does not generate",
				"Remove that policy when you no longer watch the client."
		}
		return "would be denied if the service enforced its clients", declare
	case intent.FailurePlaintext:
		if c.byAddress {
			return "are refused, because the caller's sidecar sends them without mutual TLS, as it does for calls to a pod's address",
				"Call the Service's name. If the app needs pod addresses, use a headless Service whose port name starts with tcp-, and set `protocol: TCP`. Also look for a DestinationRule that disables TLS."
		}
		return "are refused, because they don't use mutual TLS", "If the calls are legitimate, give the caller a sidecar, or add the pod port to the service's openPorts."
	case intent.FailureInvalidToken:
		return "are rejected with 401 or 403, because their token is not valid", "Check the token's issuer, audience and expiry, and that the service's key set has the issuer's current key."
	case intent.FailureHandshake:
		if c.isAtIngress && c.IsIncoming {
			return "fail in the TLS handshake", "If the callers are legitimate, check the host's certificate, and any client certificate that the host requires."
		}
		return "fail in the TLS handshake", "Check that both ends have certificates from the same root CA, with the trust domain and the service account that the intents specify."
	case intent.FailureNoEndpoint:
		return "find no healthy endpoint", "Check that the service has a ready pod, and that its gateway is reachable if it runs in another cluster."
	case intent.FailureNoConnection:
		if c.IsIncoming {
			return "fail, because the sidecar can't connect to the app", fmt.Sprintf("Check that the app is running, and listens on port %d of the pod's address.",
				c.Port)
		}
		if c.isAtIngress {
			return "fail, because the gateway can't connect", "Check the service's pods, and the network policies on the way."
		}
		return "fail, because the sidecar can't connect", "Check the destination's pods or gateway, and the firewalls and network policies on the way."
	case intent.FailureNoRoute:
		return "match no route", "Look for a VirtualService, DestinationRule or Sidecar that Meshwright does not manage."
	case intent.FailureReset:
		return "are reset by the other end", "Read the destination's log."
	case intent.FailureTimeout:
		return "time out", "Check the destination's load, and the route's timeout."
	case intent.FailureInjected:
		return "fail, because a route injects a fault", "If the test is over, remove the route's fault."
	case intent.FailureNoCertificate:
		return "are reset, because the gateway has no certificate for that host", "Check that the Secret is in the gateway's namespace."
	case intent.FailureOverflow:
		return "exceed a connection pool's limits", "Check the destination's load, and the limits in its trafficPolicy."
	}
	return "are rejected by the proxy", ""
}
