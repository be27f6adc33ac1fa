package document

import (
	"errors"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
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

// Mention returns the [Name] of an object as an argument for [intent.Errorf] or [field.Violations.Add],
// which record that the message names the object.
func Mention(p intent.Path) field.Mention { return field.Mention{Path: string(p), Name: Name(p)} }

// DescribeError returns the message of an error. If the error is the rejection of an object, the
// message begins with the [Name] of that object.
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
