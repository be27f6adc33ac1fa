package state

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// minPatternDomains is the smallest number of trust domains that a pattern replaces.
const minPatternDomains = 3

// A DomainPattern stands for the trust domains of like clusters. A proxy reads a list of principals
// on each call, and ends its open connections when the list changes. A pattern is short, and stays
// the same when a cluster joins. It also matches trust domains that no record has.
type DomainPattern struct {
	Suffix   string   // such as .shops.example
	Excluded []string // the trust domains of registered clusters that match and may not call, in order
}

// CallerDomains are the trust domains from which a client may call one instance of a service.
// Callers must not modify the lists.
type CallerDomains struct {
	// HasOwn adds the trust domain of the instance's cluster. The other fields may have it, too. They
	// are the same for all instances that have the same callers on other clusters.
	HasOwn   bool
	Listed   []string // in order
	Patterns []DomainPattern
}

// CallerDomains returns the trust domains of [Reach.CallersOf]. With allowsPatterns, patterns replace
// those of a client that is placed by labels: its author has asked for clusters that don't exist yet.
// All Sets with the same clusters share the work.
func (r Reach) CallerDomains(client *intent.Object, server intent.Path, allowsPatterns bool) CallerDomains {
	shared, hasOwn := r.splitCallers(client, server)
	if len(shared) == 1 && shared[0] == server {
		shared, hasOwn = nil, true
	}
	domains := r.set.domainsOf(r.set.clientPlacement(client), shared, allowsPatterns)
	domains.HasOwn = hasOwn
	return domains
}

// A DomainSummary describes the [CallerDomains] of a client at all instances of a service.
type DomainSummary struct {
	Patterns    []DomainPattern // in the order of their suffixes
	LongestList int
}

// SummarizeDomains returns the summary of [Reach.CallerDomains] for a client that is placed by labels. It
// is zero for other clients.
func (r Reach) SummarizeDomains(client *intent.Object, allowsPatterns bool) DomainSummary {
	callers := r.set.clientPlacement(client)
	if !callers.SelectsByLabel() {
		return DomainSummary{}
	}
	type key struct {
		scope          intent.Scope
		servers        selectionKey
		allowsPatterns bool
	}
	return SummarizeClusters(r.set, callers, key{r.scope, newSelectionKey(r.servers), allowsPatterns}, func([]*intent.Object) (out DomainSummary) {
		servers := r.set.SelectClusters(r.servers)
		samples := slices.Clip(servers[:min(1, len(servers))]) // one for each list of callers
		for _, sameValue := range r.clustersByValue(r.servers) {
			samples = append(samples, sameValue[0])
		}
		slices.Sort(samples)
		for _, server := range slices.Compact(samples) {
			domains := r.CallerDomains(client, server, allowsPatterns)
			out.Patterns, out.LongestList = append(out.Patterns, domains.Patterns...), max(out.LongestList, len(domains.Listed))
		}
		slices.SortStableFunc(out.Patterns, func(a, b DomainPattern) int { return strings.Compare(a.Suffix, b.Suffix) })
		return out
	})
}

// domainsOf returns the trust domains of a shared list of some of the clusters of a choice.
func (s *Set) domainsOf(choice intent.ClusterChoice, clusters []intent.Path, allowsPatterns bool) CallerDomains {
	if len(clusters) < minPatternDomains { // Such lists are many, and not worth a place in the cache.
		return s.describeDomains(s.recordsOf(clusters), false)
	}
	type key struct {
		first          *intent.Path
		length         int
		allowsPatterns bool
	}
	return SummarizeClusters(s, choice, key{&clusters[0], len(clusters), allowsPatterns}, func(records []*intent.Object) CallerDomains {
		if len(records) != len(clusters) {
			records = s.recordsOf(clusters)
		}
		return s.describeDomains(records, allowsPatterns && choice.SelectsByLabel())
	})
}

// describeDomains returns the trust domains of some clusters. A pattern replaces one label, the first.
func (s *Set) describeDomains(clusters []*intent.Object, allowsPatterns bool) (out CallerDomains) {
	domains, children := make(map[string]bool, len(clusters)), map[string]int{}
	for _, cluster := range clusters {
		if domain := trustDomainOf(cluster); !domains[domain] {
			domains[domain] = true
			children[parentSuffix(domain)]++
		}
	}
	isMatched := func(name string) bool {
		return slices.ContainsFunc(out.Patterns, func(p DomainPattern) bool { return strings.HasSuffix(name, p.Suffix) })
	}
	maps.DeleteFunc(children, func(suffix string, n int) bool { return !allowsPatterns || suffix == "" || n < minPatternDomains })
	widestFirst := func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
	for _, suffix := range slices.SortedFunc(maps.Keys(children), widestFirst) {
		if excluded, areFew := exclusions(s.domainsBySuffix()[suffix], domains); areFew && !isMatched(suffix) {
			out.Patterns = append(out.Patterns, DomainPattern{suffix, excluded})
		}
	}
	for domain := range domains {
		if !isMatched(domain) {
			out.Listed = append(out.Listed, domain)
		}
	}
	slices.Sort(out.Listed)
	return out
}

// exclusions returns the registered trust domains that are not admitted, if they are less than a third.
// With more, a pattern would save little, and would change about as often as the list.
func exclusions(registered []string, admitted map[string]bool) (excluded []string, areFew bool) {
	if 3*(len(registered)-len(admitted)) >= len(registered) { // The work stays within the number of the admitted.
		return nil, false
	}
	for _, domain := range registered {
		if !admitted[domain] {
			excluded = append(excluded, domain)
		}
	}
	slices.Sort(excluded)
	return excluded, 3*len(excluded) < len(registered)
}

// parentSuffix returns a trust domain without its first label, such as .shops.example. It returns ""
// unless two labels are left: .example or .local would match unrelated meshes.
func parentSuffix(domain string) string {
	domain = strings.TrimPrefix(domain, ".")
	if strings.Count(domain, ".") < 2 {
		return ""
	}
	return domain[strings.IndexByte(domain, '.'):]
}

// domainsBySuffix returns the trust domains of all clusters, each once under each suffix that a pattern may have.
func (s *Set) domainsBySuffix() map[string][]string {
	type key struct{}
	// No choice has all clusters. The summaries of the empty one are dropped when any cluster changes, too.
	return SummarizeClusters(s, intent.ClusterChoice{}, key{}, func([]*intent.Object) map[string][]string {
		bySuffix, isKnown := map[string][]string{}, make(map[string]bool, s.Len(intent.KindCluster))
		for cluster := range s.List(intent.KindCluster, "") {
			if domain := trustDomainOf(cluster); !isKnown[domain] {
				isKnown[domain] = true
				for suffix := parentSuffix(domain); suffix != ""; suffix = parentSuffix(suffix) {
					bySuffix[suffix] = append(bySuffix[suffix], domain)
				}
			}
		}
		return bySuffix
	})
}

// HasTrustDomain reports whether a cluster has a trust domain that a pattern could match.
func (s *Set) HasTrustDomain(domain string) bool {
	return slices.Contains(s.domainsBySuffix()[parentSuffix(domain)], domain)
}

// MayMatchPattern reports whether a [DomainPattern] of the Set may match a trust domain.
func (s *Set) MayMatchPattern(domain string) bool {
	for suffix := parentSuffix(domain); suffix != ""; suffix = parentSuffix(suffix) {
		if len(s.domainsBySuffix()[suffix]) >= minPatternDomains {
			return true
		}
	}
	return false
}

// ClientsPlacedByLabel yields the clients whose apps are placed by labels. Only these may have a [DomainPattern].
func (s *Set) ClientsPlacedByLabel() iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for group := range s.lookup(bySelecting, "") {
			if group.Kind() != intent.KindGroup {
				continue
			}
			clients := slices.AppendSeq(slices.Collect(s.List(intent.KindClient, group)), s.objectsAt(s.CrossGroupClients(group)))
			for _, client := range clients {
				if intent.ClientGroup(client) == group && s.clientPlacement(client).SelectsByLabel() && !yield(client) {
					return
				}
			}
		}
	}
}

func (s *Set) clientPlacement(client *intent.Object) intent.ClusterChoice {
	return s.Placement(intent.ClientGroup(client), client.Spec.(*intent.ClientSpec).App)
}

func trustDomainOf(cluster *intent.Object) string {
	return cluster.Spec.(*intent.ClusterSpec).TrustDomain
}
