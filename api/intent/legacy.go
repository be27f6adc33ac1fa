package intent

import (
	"regexp"
	"strings"
)

var legacyCollections = map[Kind]string{KindService: "inbound-intents", KindExternalService: "outbound-intents", KindIstioResource: "istio-resources"}

// Legacy returns the path that p had in EMCO's tree. Generated names and annotations still depend on it.
func (p Path) Legacy() string {
	group, top := p.Group(), p.Document()
	if group == "" {
		return string(p)
	}
	out := string(p.Project()) + "/composite-apps/" + strings.ReplaceAll(group.Qualifier(), "~", "/") + "/deployment-intent-groups/" + group.BaseName()
	if p == group {
		return out
	}
	out += "/traffic-group-intents/" + top.Qualifier() + "/" + legacyCollections[top.Kind()] + "/" + top.BaseName()
	return out + strings.Replace(string(p[len(top):]), "/routes/", "/routing-rules/", 1)
}

var legacyPath = regexp.MustCompile(`^/v2/projects/([^/]+)/composite-apps/([^/]+)/([^/]+)/[^/]+/([^/]+)(?:/[^/]+/([^/]+)/([^/]+)/([^/]+))?`)

// LegacyDocument returns the document that contains the object with a path from [Path.Legacy].
func LegacyDocument(s string) Path {
	m := legacyPath.FindStringSubmatch(s)
	if m == nil {
		return Path(s)
	}
	group := GroupPath(m[1], KindGroup.JoinName(m[2]+"~"+m[3], m[4]))
	for kind, collection := range legacyCollections {
		if collection == m[6] {
			return group.Child(kind, kind.JoinName(m[5], m[7]))
		}
	}
	return group
}
