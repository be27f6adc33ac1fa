package wording

import (
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A fact is a statement about calls, as text.
type fact struct {
	text   string // such as "GET /items is allowed", or the words before the servers
	suffix string // the words after the servers
}

// A routeFact is a fact that may apply to each cluster in servers, such as "fails over to".
type routeFact struct {
	fact
	servers []string
	earlier [][]string // as in [Viewpoint.name]
}

// ListFacts lists the facts about calls from a cluster that no single document states, so that two ways can be compared one fact
// at a time: who is allowed what, which clusters receive the calls, and how they are encrypted.
func ListFacts(w *response.Way, v Viewpoint) (out []routeFact) {
	for _, text := range append(AbortWords(w), AccessWords(w, v)...) {
		out = append(out, routeFact{fact: fact{text: text}})
	}
	for _, r := range w.Routes {
		for _, text := range routeWords(&r) {
			out = append(out, routeFact{fact: fact{text: text}})
		}
		for _, s := range r.Shares {
			for i, together := range s.Clusters {
				if verb := []string{goesTo(&r), "fails over to ", "finally fails over to "}[min(i, 2)]; len(together) > 0 {
					out = append(out, routeFact{fact{text: verb, suffix: shareSuffix(&s)}, together, s.Clusters[:i]})
				}
			}
		}
	}
	for _, text := range tlsWords(w) {
		out = append(out, routeFact{fact: fact{text: text}})
	}
	return out
}

// MissingFacts returns the texts of the facts that are not in others, without duplicates, and with their servers.
func MissingFacts(facts, others []routeFact, v Viewpoint) []string {
	out := []string{}
	known := map[fact][]string{} // the servers, in order
	for _, f := range others {
		known[f.fact] = sorted.Unique(slices.Concat(known[f.fact], f.servers))
	}
	add := func(f fact, servers string) {
		if text := f.text + servers + f.suffix; !slices.Contains(out, text) {
			out = append(out, text)
		}
	}
	for _, f := range facts {
		servers, isKnown := known[f.fact]
		missing := slices.DeleteFunc(slices.Clone(f.servers), func(server string) bool { return sorted.Contains(servers, server) })
		rest := ""
		if len(missing) < len(f.servers) { // without this, a new shop would seem to receive all calls
			rest = " (among others)"
		}
		switch {
		case len(f.servers) == 0 && !isKnown:
			add(f.fact, "")
		case len(missing) <= response.MaxNamedClusters:
			for _, server := range missing {
				add(f.fact, v.Words([]string{server})+rest)
			}
		case len(missing) == len(f.servers):
			add(f.fact, v.Words(missing, f.earlier...))
		default:
			add(f.fact, v.Words(missing)+rest)
		}
	}
	return out
}

// Summarize describes the calls from a cluster in a few phrases.
func Summarize(w *response.Way, v Viewpoint) []string {
	out := slices.Concat(AccessWords(w, v), RewriteWords(w), AbortWords(w))
	for _, r := range w.Routes {
		out = append(out, routeWords(&r)...)
		for _, s := range r.Shares {
			if len(s.Clusters) == 0 {
				continue
			}
			text := routePrefix(&r) + sharePrefix(&s) + goesTo(&r)
			for i, together := range s.Clusters {
				if i > 0 {
					text += ", falling back to "
				}
				text += v.Words(together, s.Clusters[:i]...)
			}
			out = append(out, text+shareSuffix(&s))
		}
	}
	return slices.Concat(out, tlsWords(w), gatewayWords(w), DecisionWords(w))
}

// SeesRewrittenPath follows a summary of rules with paths, if a route rewrites the path before they apply.
const SeesRewrittenPath = "the rules see the path after a route has rewritten it"

// RewriteWords returns [SeesRewrittenPath] if it applies to w.
func RewriteWords(w *response.Way) []string {
	if !slices.ContainsFunc(w.Routes, func(r response.Route) bool { return r.RewritesPath }) {
		return nil
	}
	for _, a := range w.Access {
		if slices.ContainsFunc(slices.Concat(a.Allow, a.Deny), func(p response.Permission) bool { return len(p.Paths) > 0 }) {
			return []string{SeesRewrittenPath}
		}
	}
	return nil
}

// routeWords returns the facts about a route that its shares don't show.
func routeWords(r *response.Route) []string {
	switch {
	case r.Redirect: // which explains why no permission applies
		return []string{routePrefix(r) + "is redirected"}
	case r.InheritsClusterSplit:
		return []string{routePrefix(r) + "inherits a split by cluster, which never fails over"}
	}
	return nil
}

// DecisionWords names the raw policies that decide the access.
func DecisionWords(w *response.Way) []string {
	if len(w.DecidedBy) == 0 {
		return nil
	}
	return []string{"decided by " + JoinWith(w.DecidedBy, " and ")}
}

// UnevaluatedWords returns a phrase for each object that was not evaluated.
func UnevaluatedWords(all []response.Unevaluated) (out []string) {
	for _, u := range all {
		out = append(out, "not evaluated: "+u.Text)
	}
	return out
}

// AccessWords describes the calls that the service allows and denies on w.
func AccessWords(w *response.Way, v Viewpoint) []string {
	out := []string{}
	for _, a := range w.Access {
		at := ""
		if len(a.Clusters) > 0 {
			at = " on " + v.Words(a.Clusters)
		}
		if len(a.Allow) == 0 {
			out = append(out, "all calls are denied"+at)
		}
		for _, p := range a.Allow {
			out = append(out, DescribeVerdict(&p, "allowed")+at)
		}
		for _, p := range a.Deny {
			if len(a.Allow) > 0 {
				out = append(out, DescribeVerdict(&p, "denied")+at)
			}
		}
		out = append(out, auditWords(a.Audit, at)...)
	}
	return out
}

func tlsWords(w *response.Way) []string {
	var out []string
	add := func(text string) {
		if !slices.Contains(out, text) {
			out = append(out, text)
		}
	}
	for _, r := range w.Routes {
		for _, s := range r.Shares {
			add(map[v1.TLSMode]string{
				v1.TLSIstioMutual: "uses mutual TLS",
				v1.TLSMutual:      "uses mutual TLS",
				v1.TLSSimple:      "uses TLS without a caller identity",
				v1.TLSDisable:     "is not encrypted by the mesh",
			}[s.TLS])
		}
	}
	return out
}

func gatewayWords(w *response.Way) (out []string) {
	for _, role := range w.Gateways {
		kind := map[string]string{
			string(v1.EastWest): "an east-west",
			string(v1.Ingress):  "an ingress",
			string(v1.Egress):   "an egress",
		}[role]
		out = append(out, "passes through "+kind+" gateway")
	}
	return out
}

// routePrefix says to which calls a route applies.
func routePrefix(r *response.Route) string {
	if len(r.When) == 0 {
		return ""
	}
	return strings.Join(r.When, ", or ") + " "
}

func goesTo(r *response.Route) string {
	if r.ByName {
		return "goes by name to "
	}
	return "goes to "
}

// sharePrefix describes the portion of the calls that s represents.
func sharePrefix(s *response.Share) string {
	text := ""
	conjunction := "for "
	if s.Weight != 100 {
		text = strconv.Itoa(s.Weight) + "% "
	}
	for _, key := range sorted.Keys(s.Version) {
		text += conjunction + key + " " + s.Version[key] + " "
		conjunction = "and "
	}
	return text
}

func shareSuffix(s *response.Share) string {
	if s.Refused {
		return ", which refuses the calls"
	}
	return ""
}

// CallerTitle names the callers of node n that have the identity id. It omits an identity that the app's name
// implies, unless the app has several identities.
func CallerTitle(n *response.TrafficNode, id string, hasSeveral bool) string {
	namespace, account, _ := strings.Cut(id, "/")
	switch {
	case id == "":
	case account == plan.AnyAccount && (hasSeveral || n.Kind != response.NodeApp):
		return n.Title() + " in namespace " + namespace
	case hasSeveral || (account != plan.AnyAccount && account != n.Name):
		return n.Title() + " as " + id
	}
	return n.Title()
}

// AbortWords names the route that aborts all calls on w, if there is one.
func AbortWords(w *response.Way) []string {
	if w.AbortedBy == "" {
		return nil
	}
	return []string{"route " + w.AbortedBy.Name() + " aborts all of these calls"}
}

// KeptAllowCaveat qualifies a statement about the permissions at pods that keep an ALLOW policy.
const KeptAllowCaveat = "a kept ALLOW policy may admit more requests than the clients' rules"

// RedactedMessages explains each cause to a reader who may not read the called service.
var RedactedMessages = map[response.Cause]string{
	response.CauseNoMatchingRule:   "no rule of this client allows the call",
	response.CauseEnded:            "this client's access has ended",
	response.CauseDenied:           "a deny rule matches the call",
	response.CauseIdentity:         "the service expects a different identity from this client",
	response.CauseOutOfScope:       "the service's scope excludes the client's cluster",
	response.CauseNoReadyPod:       "the service has no ready pod",
	response.CauseDependsOnRequest: "the result depends on the request: specify a method and a path",
	response.CauseNeedsToken:       "the result depends on the end user's token",
	response.CauseNotEvaluated:     "an object that can't be evaluated may affect the call",
	response.CauseQuarantined:      "a cluster on the call's path is quarantined or retired",
	response.CauseOutdated:         "a cluster has not yet received a change that affects the call",
	response.CauseNotAcknowledged:  "a cluster has not acknowledged any configuration",
	response.CauseUnverified:       "a cluster may or may not use a change that affects the call",
	response.CauseDisconnected:     "a cluster on the call's path is disconnected from the hub",
	response.CauseUnknownRevision:  "a cluster's configuration is unknown",
}

// UntilOf returns the time of client, which may be nil.
func UntilOf(client *intent.Object) intent.Until {
	if client == nil {
		return ""
	}
	return client.ClientSpec().Until
}
