package document

import (
	"errors"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// Defaults for the names that may be omitted in documents and on the command line.
const (
	DefaultName    = "default" // for projects, composite apps, groups and traffic groups
	DefaultVersion = "v1"      // for composite apps
)

// Positions of the names in an intent's path. The names of the service and its descendants start at ownIndex.
const (
	projectIndex = iota
	compositeAppIndex
	versionIndex
	groupIndex
	trafficGroupIndex
	ownIndex
)

// Name returns the kind and full name of the object at p, such as "service shop/prod/catalog". The CLI accepts
// the result as arguments. Name uses only terms that the object's author has written: it omits the default provider,
// and calls an access point that comes from an allow list a "rule". If p is not a valid object path, it is returned unchanged.
func Name(p intent.Path) string {
	if _, _, err := intent.ParsePath(string(p)); err != nil {
		return string(p)
	}
	noun, name := NounOf(p.Kind()).Singular, FullName(p)
	if isNamedAfterCluster(p.Kind()) {
		name = intent.FormatClusters(name)
	} else if IsAllowRule(p) {
		noun = RuleNoun
	}
	return strings.TrimSpace(noun + " " + name)
}

func isNamedAfterCluster(kind intent.Kind) bool {
	return kind == intent.KindCluster || kind == intent.KindAgent
}

// IsImplicit reports whether p is a default traffic group. The hub creates these as needed, so most users have never
// written one, and lists of changes omit them.
func IsImplicit(p intent.Path) bool {
	return p.Kind() == intent.KindTrafficGroup && p.Name() == DefaultName
}

// Mention returns the object's [Name] as an argument for [intent.Errorf] or [field.Violations.Add], which
// record that the message refers to the object.
func Mention(p intent.Path) field.Mention { return field.Mention{Path: string(p), Name: Name(p)} }

// DescribeError returns the message of err. If err is an [intent.Error] about a specific object, the message is
// prefixed with that object's [Name].
func DescribeError(err error) string {
	if rejection, ok := errors.AsType[*intent.Error](err); ok && rejection.Path != "" {
		return Name(rejection.Path) + ": " + err.Error()
	}
	return err.Error()
}

// QualifiedName returns the [Name] of an object as one word, such as "service/shop/prod/catalog".
func QualifiedName(p intent.Path) string { return strings.Replace(Name(p), " ", "/", 1) }

// URLPath returns the REST path of an operation on an object, such as /v2/status/services/shop/prod/catalog
// for the operation "status".
func URLPath(operation string, p intent.Path) string {
	return "/v2/" + operation + "/" + NounOf(p.Kind()).Plural + "/" + FullName(p)
}

// ParseQualifiedName parses a [QualifiedName] or a REST path. It returns an error if the kind is unknown or the
// name is malformed. The object need not exist.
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

// FullName returns the name that uniquely identifies an object within its kind. An intent's full name has the
// form
//
//	PROJECT[/COMPOSITE-APP/VERSION]/GROUP[/TRAFFIC-GROUP]/SERVICE/CLIENT/ACCESS-POINT
//
// and ends at the segment for its kind. A bracketed part is omitted if it has the default value. The number of
// segments determines which parts are present.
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

// Spellings returns the names that users may use to refer to an object, starting with the most common:
// catalog/frontend, prod/catalog/frontend, shop/prod/catalog/frontend, and frontend. Only the full name is
// guaranteed to be unique.
func Spellings(p intent.Path) []string {
	names, full := namesOf(p), FullName(p)
	switch kind := p.Kind(); {
	case kind == intent.KindGroup:
		return []string{p.Name(), full, strings.Join(names[compositeAppIndex:], "/")}
	case kind == intent.KindLogicalCloud, kind == intent.KindCluster && names[0] == intent.DefaultProvider:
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

// templates holds each kind's path template, split into segments.
var templates = func() map[intent.Kind][]string {
	all := map[intent.Kind][]string{}
	for _, kind := range intent.AllKinds {
		all[kind] = strings.Split(kind.Template(), "/")
	}
	return all
}()

// namesOf returns the user-chosen segments of p.
func namesOf(p intent.Path) (names []string) {
	segments := strings.Split(string(p), "/")
	for i, t := range templates[p.Kind()] {
		if strings.HasPrefix(t, "{") {
			names = append(names, segments[i])
		}
	}
	return names
}

// parseFullName is the inverse of [FullName]. It returns "" if the number of names is invalid for kind.
func parseFullName(kind intent.Kind, names []string) intent.Path {
	want := strings.Count(kind.Template(), "{")
	if len(names) == 1 && isNamedAfterCluster(kind) {
		names = []string{intent.DefaultProvider, names[0]}
	}
	missing := want - len(names)
	omitsCompositeApp := missing == 2 || missing == 3 && want > ownIndex
	if want > groupIndex && omitsCompositeApp {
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
