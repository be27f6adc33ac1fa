package document

import (
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// The names that documents and the command line may leave out.
const (
	DefaultName     = "default" // of the project, the composite app, the group and the traffic group
	DefaultVersion  = "v1"      // of the composite app
	DefaultProvider = "edge"
)

// The path of an intent has these names, and then those of the service and of the objects within it.
const (
	projectIndex = iota
	compositeAppIndex
	versionIndex
	groupIndex
	trafficGroupIndex
	ownIndex
)

// Name returns the kind and the full name of an object, such as "service shop/prod/catalog". The
// command line accepts it as arguments. A path that is not that of an object is returned as it is.
func Name(p intent.Path) string {
	if _, _, err := intent.ParsePath(string(p)); err != nil {
		return string(p)
	}
	return strings.TrimSpace(NounOf(p.Kind()).Singular + " " + FullName(p))
}

// QualifiedName returns the [Name] of an object as one word, such as "service/shop/prod/catalog".
func QualifiedName(p intent.Path) string { return strings.Replace(Name(p), " ", "/", 1) }

// URLPath returns the REST path of an operation on an object, such as /v2/status/services/shop/prod/catalog
// for the operation "status".
func URLPath(operation string, p intent.Path) string {
	return "/v2/" + operation + "/" + NounOf(p.Kind()).Plural + "/" + FullName(p)
}

// ParseQualifiedName returns the path for a [QualifiedName] or a REST path. The object need not exist.
func ParseQualifiedName(text string) (intent.Path, error) {
	if word, name, _ := strings.Cut(text, "/"); word != "" {
		noun, err := ParseNoun(word)
		if err != nil {
			return "", err
		}
		text = string(parseFullName(noun.Kind, strings.Split(name, "/")))
	}
	p, _, err := intent.ParsePath(text)
	return p, err
}

// FullName returns the name that tells an object from all others of its kind. That of an intent is
//
//	PROJECT[/COMPOSITE-APP/VERSION]/GROUP[/TRAFFIC-GROUP]/SERVICE/CLIENT/ACCESS-POINT
//
// as far as its kind goes. A part in brackets is left out if it has the default. The number of
// names says which parts there are.
func FullName(p intent.Path) string {
	names := namesOf(p)
	if len(names) > ownIndex && names[trafficGroupIndex] == DefaultName {
		names = slices.Delete(names, trafficGroupIndex, ownIndex)
	}
	if len(names) > groupIndex && names[compositeAppIndex] == DefaultName && names[versionIndex] == DefaultVersion {
		names = slices.Delete(names, compositeAppIndex, groupIndex)
	}
	return strings.Join(names, "/")
}

// Spellings returns the names by which users may call an object, the usual one first: catalog/frontend,
// prod/catalog/frontend, shop/prod/catalog/frontend, and frontend. Only the full name is sure to be unique.
func Spellings(p intent.Path) []string {
	names, full := namesOf(p), FullName(p)
	switch kind := p.Kind(); {
	case kind == intent.KindGroup:
		return []string{p.Name(), full, strings.Join(names[compositeAppIndex:], "/")}
	case kind == intent.KindLogicalCloud, kind == intent.KindCluster && names[0] == DefaultProvider:
		return []string{p.Name(), full}
	case p.Group() == "":
		return []string{full}
	}
	own := names[min(ownIndex, len(names)-1):]
	usual := strings.Join(own, "/")
	all := []string{usual, names[groupIndex] + "/" + usual, full}
	for i := 1; i < len(own); i++ {
		all = append(all, strings.Join(own[i:], "/"))
	}
	return all
}

// templates has the segments of each kind's path.
var templates = func() map[intent.Kind][]string {
	all := map[intent.Kind][]string{}
	for _, kind := range intent.AllKinds {
		all[kind] = strings.Split(kind.Template(), "/")
	}
	return all
}()

// namesOf returns the segments of an object's path that users choose.
func namesOf(p intent.Path) (names []string) {
	segments := strings.Split(string(p), "/")
	for i, t := range templates[p.Kind()] {
		if strings.HasPrefix(t, "{") {
			names = append(names, segments[i])
		}
	}
	return names
}

// parseFullName is the inverse of [FullName]. It returns "" for any other number of names.
func parseFullName(kind intent.Kind, names []string) intent.Path {
	want := strings.Count(kind.Template(), "{")
	missing := want - len(names)
	if want > groupIndex && (missing == 2 || missing == 3 && want > ownIndex) {
		names = slices.Concat(names[:compositeAppIndex], []string{DefaultName, DefaultVersion}, names[compositeAppIndex:])
	}
	if want > ownIndex && len(names) == want-1 {
		names = slices.Concat(names[:trafficGroupIndex], []string{DefaultName}, names[trafficGroupIndex:])
	}
	if len(names) != want {
		return ""
	}
	return fillTemplate(kind, names)
}

// pathInText matches a REST path, and the character before it. A path in quotation marks or in a URL is a user's own text.
var pathInText = regexp.MustCompile(`(?:^|[\s(\[,:=])(/v2/[\w./-]*[[:alnum:]])`)

// callPrefix matches the text before the path of a call in a list such as "GET /items, /v2/projects/7". Such a
// path belongs to the user's API, and may well look like that of a project.
var callPrefix = regexp.MustCompile(`\b(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) (/\S*, )*$`)

// operationPrefix matches the text with which a rejection begins that is about one operation of a transaction.
var operationPrefix = regexp.MustCompile(`\boperation \d+, [A-Z]+ $`)

// ReplacePaths returns a message with the [Name] of each object in the place of its REST path. The
// name also replaces the noun before the path: "the inbound intent PATH" becomes "the service NAME".
func ReplacePaths(text string) string {
	if !strings.Contains(text, "/v2/") {
		return text
	}
	var out strings.Builder
	done := 0
	for _, match := range pathInText.FindAllStringSubmatchIndex(text, -1) {
		before := text[done:match[2]]
		p, kind, err := intent.ParsePath(text[match[2]:match[3]])
		if err != nil || kind == intent.KindProject && callPrefix.MatchString(before) {
			continue
		}
		before = operationPrefix.ReplaceAllString(before, "")
		for _, noun := range []string{kind.Noun(), NounOf(kind).Singular} {
			if rest, ok := strings.CutSuffix(before, noun+" "); ok && (rest == "" || strings.HasSuffix(rest, " ")) {
				before = rest
				break
			}
		}
		out.WriteString(before + Name(p))
		done = match[3]
	}
	return out.String() + text[done:]
}

// restNouns replaces the nouns of the REST API with those of documents.
var restNouns = strings.NewReplacer(
	"in the inbound intent", "in the document", // a reader would take "the service" for that of Kubernetes
	"an inbound intent", "a service", "inbound intent", "service", "outbound intent", "external service",
	"deployment intent group", "group", "traffic group intent", "traffic group",
)

// Reword returns a rejection or a warning of the server in the terms of documents: with their kinds, and with
// names as in [ReplacePaths]. It is not for text that may have a user's own words, such as a description.
func Reword(message string) string { return restNouns.Replace(ReplacePaths(message)) }
