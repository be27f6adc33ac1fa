package document

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// Noun is the word for a kind on the command line.
type Noun struct {
	Kind             intent.Kind
	Singular, Plural string
	Aliases          []string
}

// Nouns has the words for the kinds that users write, the most common first.
var Nouns = []Noun{
	{intent.KindService, "service", "services", []string{"svc", "inbound", "inbounds"}},
	{intent.KindClient, "client", "clients", nil},
	{intent.KindAccessPoint, "accesspoint", "accesspoints", nil},
	{intent.KindRoutingRule, "route", "routes", nil},
	{intent.KindExternalService, "externalservice", "externalservices", []string{"outbound", "outbounds"}},
	{intent.KindIstioResource, "istioresource", "istioresources", nil},
	{intent.KindCluster, "cluster", "clusters", nil},
	{intent.KindProject, "project", "projects", nil},
	{intent.KindGroup, "group", "groups", nil},
	{intent.KindTrafficGroup, "trafficgroup", "trafficgroups", nil},
	{intent.KindLogicalCloud, "logicalcloud", "logicalclouds", nil},
	{intent.KindRoleBinding, "rolebinding", "rolebindings", nil},
	{intent.KindGenerator, "generator", "generators", nil},
}

// NounOf returns the words for a kind. A kind that only Meshwright writes has its own name in lower case.
func NounOf(kind intent.Kind) Noun {
	for _, n := range Nouns {
		if n.Kind == kind {
			return n
		}
	}
	word := strings.ToLower(string(kind))
	return Noun{Kind: kind, Singular: word, Plural: word + "s"}
}

// ParseNoun returns the kind that a word names: its singular, its plural, an alias, or its name in the REST
// API. Case and hyphens do not count. The error suggests a word.
func ParseNoun(word string) (Noun, error) {
	plain := strings.ToLower(strings.ReplaceAll(word, "-", ""))
	for _, kind := range intent.AllKinds {
		n, rest := NounOf(kind), strings.ToLower(string(kind))
		if slices.Contains([]string{n.Singular, n.Plural, rest, rest + "s"}, plain) || slices.Contains(n.Aliases, plain) {
			return n, nil
		}
	}
	var singulars, plurals []string
	for _, n := range Nouns {
		singulars, plurals = append(singulars, n.Singular), append(plurals, n.Plural)
	}
	if similar := FindSimilar(plain, slices.Concat(singulars, plurals)); len(similar) > 0 {
		return Noun{}, fmt.Errorf("%q is no kind: did you mean %s?", word, similar[0])
	}
	return Noun{}, fmt.Errorf("%q is no kind: the kinds are %s", word, strings.Join(singulars, ", "))
}
