package why

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// redactExplanation returns what a client may know about its call to a foreign service. It copies an allowlist of
// fields, because any message or note may describe the service's rules or its other clients.
func redactExplanation(e *response.Explanation) *response.Explanation {
	out := &response.Explanation{
		Client: e.Client, Identity: e.Identity, Cluster: e.Cluster,
		Service: e.Service, Host: e.Host, Port: e.Port, Protocol: e.Protocol, Method: e.Method, Path: e.Path,
		Outcome: redactOutcome(e.Outcome), Clusters: e.Clusters,
		Notes: []string{"Details are hidden because " + document.Name(e.Service) + " belongs to another project. Its owners can ask the same question to see them."},
	}
	if e.Pending != nil && redactOutcome(e.Pending.Outcome) != out.Outcome {
		out.Pending = &response.PendingCall{Outcome: redactOutcome(e.Pending.Outcome), Hops: []response.Hop{}}
	}

	for _, d := range e.Destinations {
		var hops []response.Hop
		for _, hop := range d.Hops {
			hops = append(hops, response.Hop{Kind: hop.Kind, Cluster: hop.Cluster, Outcome: redactOutcome(hop.Outcome)})
		}
		// Repeated destinations would reveal the number of routes and versions.
		if !slices.ContainsFunc(out.Destinations, func(other response.Destination) bool { return slices.Equal(other.Hops, hops) }) {
			out.Destinations = append(out.Destinations, response.Destination{Cluster: d.Cluster, IsFailover: d.IsFailover, Hops: hops})
		}
	}
	return out
}

// redactOutcome replaces the texts of an outcome. DecidedBy is already limited to what the reader may read.
func redactOutcome(o response.Outcome) response.Outcome {
	if slices.Contains(unredactedCauses, o.Cause) {
		return o
	}
	message, isListed := wording.RedactedMessages[o.Cause]
	switch {
	case isListed:
	case o.Cause == "":
		return response.Outcome{Verdict: o.Verdict, Message: "the call passes"}
	case o.Verdict == response.VerdictAllowed: // the real cause could reveal who else may call
		return allowed(response.CauseClient, "", "the service allows the call")
	case o.Verdict == response.VerdictRefused:
		message = "the call is refused"
	default:
		message = "some calls may be refused"
	}
	return response.Outcome{Verdict: o.Verdict, Cause: o.Cause, DecidedBy: o.DecidedBy, Message: message}
}

// unredactedCauses are the causes whose messages describe only the calling app or a cluster.
var unredactedCauses = []response.Cause{
	response.CauseClientNotPlaced,
	response.CauseNoGateway,
	response.CauseNoDNSCapture,
	response.CauseGatewayDown,
	response.CauseDifferentRoots,
	response.CauseTrustDomain,
	response.CauseMisconfigured,
	response.CauseCAExpired,
	// QueryContext.Examine hides these for the service's pods
	response.CauseNoSidecar,
	response.CauseServiceAccount,
	response.CauseProxyOutOfSync,
	response.CauseProbeFailed,
	response.CauseCallsFailing,
}
