package traffic

import (
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// describeMatch says which calls a routing rule matches, such as "GET /beta* with header x-beta yes".
func describeMatch(m plan.RouteMatch) string {
	words := []string{}
	if len(m.Methods) > 0 {
		words = append(words, joinOr(m.Methods))
	}
	if path := describeString(m.Path); path != "" {
		words = append(words, path)
	}
	for _, key := range sortedKeys(m.SourceLabels) {
		words = append(words, "from pods with "+key+"="+m.SourceLabels[key])
	}
	var conditions []string
	for _, name := range sortedKeys(m.Headers) {
		conditions = append(conditions, strings.TrimSpace("header "+name+" "+describeString(m.Headers[name])))
	}
	for _, name := range sortedKeys(m.QueryParams) {
		conditions = append(conditions, strings.TrimSpace("parameter "+name+" "+describeString(m.QueryParams[name])))
	}
	if len(conditions) > 0 {
		words = append(words, "with "+strings.Join(conditions, " and "))
	}
	return strings.Join(words, " ")
}

// DescribeMatch describes the calls that m matches, such as "GET /beta* with header x-beta yes". It takes the
// match as written in a route.
func DescribeMatch(m v1.Match) string {
	planned := plan.RouteMatch{Methods: m.Methods, Headers: m.Headers, QueryParams: m.QueryParams}
	if m.Path != nil {
		planned.Path = *m.Path
	}
	if len(m.Clients) > 0 {
		return strings.TrimSpace(describeMatch(planned) + " from " + joinOr(m.Clients))
	}
	return describeMatch(planned)
}

func describeString(m v1.StringMatch) string {
	switch {
	case m.Exact != "":
		return m.Exact
	case m.Prefix != "":
		return m.Prefix + "*"
	}
	return m.Regex
}

// DescribeRules returns a phrase for each rule of a, such as "deny DELETE" or "GET /items". The deny rules come first, because
// they take precedence. It omits a rule that allows all calls, and the allow rules that a deny rule voids.
func DescribeRules(a *response.Access) (phrases []string) {
	if !allowsAny(a) {
		return nil
	}
	for _, denied := range a.Deny {
		phrases = append(phrases, "deny "+DescribePermission(&denied))
	}
	for _, allowed := range a.Allow {
		isVoid := slices.ContainsFunc(a.Deny, func(denied response.Permission) bool { return includes(&denied, &allowed) })
		if !isVoid && !isEverything(&allowed) {
			phrases = append(phrases, DescribePermission(&allowed))
		}
	}
	return phrases
}

// DescribePermission describes the calls, such as "GET /items or /items/*". It returns "" for all calls.
func DescribePermission(p *response.Permission) string {
	return strings.TrimSpace(describeCalls(p) + describeConditions(" if ", p.When))
}

// describeVerdict says that calls are "allowed" or "denied", such as "DELETE is denied".
func describeVerdict(p *response.Permission, verdict string) string {
	subject := describeCalls(p)
	switch {
	case isEverything(p):
		subject = "all calls are"
	case len(p.Methods) > 0:
		subject += " is"
	case len(p.Paths) > 0:
		subject = "calls to " + subject + " are"
	default:
		subject = strings.TrimSpace("calls "+subject) + " are"
	}
	return subject + " " + verdict + describeConditions(" if ", p.When)
}

// describeCalls lists the methods, paths and users of a permission.
func describeCalls(p *response.Permission) string {
	var words []string
	if len(p.Methods) > 0 {
		words = append(words, joinOr(p.Methods))
	}
	if len(p.Paths) > 0 {
		// A path with parameters, as in /admin;x=1, is another spelling of the path itself.
		paths := slices.DeleteFunc(slices.Clone(p.Paths), func(path string) bool { return strings.HasSuffix(path, ";*") })
		words = append(words, joinOr(paths))
	}
	if len(p.Users) > 0 {
		words = append(words, "with a token for "+joinOr(p.Users))
	}
	return strings.Join(words, " ")
}

func describeConditions(conjunction string, when []v1.Condition) string {
	text := ""
	for _, c := range when {
		text += conjunction + describeCondition(c)
		conjunction = " and "
	}
	return text
}

func describeCondition(c v1.Condition) string {
	var words []string
	if len(c.Values) > 0 {
		words = append(words, "is "+joinOr(c.Values))
	}
	if len(c.NotValues) > 0 {
		words = append(words, "is not "+joinOr(c.NotValues))
	}
	return c.Key + " " + strings.Join(words, " and ")
}

// A fact is a statement about calls, as text.
type fact struct {
	text   string // such as "GET /items is allowed", or the words before the servers
	suffix string // the words after the servers
}

// A routeFact is a fact that may apply to each cluster in servers, such as "fails over to".
type routeFact struct {
	fact
	servers []string
	earlier [][]string // as in [viewpoint.name]
}

// listFacts lists the facts about calls from a cluster that no single document states, so that two ways can be compared one fact
// at a time: who is allowed what, which clusters receive the calls, and how they are encrypted.
func listFacts(w *response.Way, v viewpoint) (out []routeFact) {
	for _, text := range append(abortWords(w), accessWords(w, v)...) {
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

// missingFacts returns the texts of the facts that are not in others, without duplicates, and with their servers.
func missingFacts(facts, others []routeFact, v viewpoint) []string {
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
		missing := slices.DeleteFunc(slices.Clone(f.servers), func(server string) bool { return contains(servers, server) })
		rest := ""
		if len(missing) < len(f.servers) { // without this, a new shop would seem to receive all calls
			rest = " (among others)"
		}
		switch {
		case len(f.servers) == 0 && !isKnown:
			add(f.fact, "")
		case len(missing) <= response.MaxNamedClusters:
			for _, server := range missing {
				add(f.fact, v.words([]string{server})+rest)
			}
		case len(missing) == len(f.servers):
			add(f.fact, v.words(missing, f.earlier...))
		default:
			add(f.fact, v.words(missing)+rest)
		}
	}
	return out
}

// summarize describes the calls from a cluster in a few phrases.
func summarize(w *response.Way, v viewpoint) []string {
	out := append(accessWords(w, v), abortWords(w)...)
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
				text += v.words(together, s.Clusters[:i]...)
			}
			out = append(out, text+shareSuffix(&s))
		}
	}
	return slices.Concat(out, tlsWords(w), gatewayWords(w), decisionWords(w))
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

// decisionWords names the raw policies that decide the access.
func decisionWords(w *response.Way) []string {
	if len(w.DecidedBy) == 0 {
		return nil
	}
	return []string{"decided by " + joinWith(w.DecidedBy, " and ")}
}

func unevaluatedWords(all []response.Unevaluated) (out []string) {
	for _, u := range all {
		out = append(out, "not evaluated: "+u.Text)
	}
	return out
}

func accessWords(w *response.Way, v viewpoint) []string {
	out := []string{}
	for _, a := range w.Access {
		at := ""
		if len(a.Clusters) > 0 {
			at = " on " + v.words(a.Clusters)
		}
		if len(a.Allow) == 0 {
			out = append(out, "all calls are denied"+at)
		}
		for _, p := range a.Allow {
			out = append(out, describeVerdict(&p, "allowed")+at)
		}
		for _, p := range a.Deny {
			if len(a.Allow) > 0 {
				out = append(out, describeVerdict(&p, "denied")+at)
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
	for _, key := range sortedKeys(s.Version) {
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

// listClusters joins the names of a few clusters, or the descriptions of groups, for use in a sentence. It omits
// the default provider.
func listClusters(groups []response.ClusterGroup, names []string) string {
	words := make([]string, len(names))
	for i, name := range names {
		if name == response.OwnCluster {
			words[i] = "its own cluster"
		} else {
			words[i] = response.DescribeClusters(groups, name)
		}
	}
	return joinWith(words, " and ")
}

// joinOr joins words to a list such as "a, b or c".
func joinOr(words []string) string { return joinWith(words, " or ") }

func joinWith(words []string, last string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + last + words[len(words)-1]
}

// callerTitle names the callers of node n that have the identity id. It omits an identity that the app's name
// implies, unless the app has several identities.
func callerTitle(n *response.TrafficNode, id string, hasSeveral bool) string {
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
