package intentapi

import (
	"strings"
)

// segmentAliases lists alternative spellings of fixed path segments. Each alias applies only at its index,
// because a project may be named "security", for example.
var segmentAliases = []struct {
	index            int
	alias, canonical string
}{
	{8, "traffic-group-intent", "traffic-group-intents"},
	{14, "security", "access-points"},
}

// canonicalURLPath replaces the aliases in an escaped URL path. It returns "" if the path contains no alias.
func canonicalURLPath(escaped string) string {
	if !strings.HasPrefix(escaped, "/v2/projects/") {
		return ""
	}
	segments, changed := strings.Split(escaped[1:], "/"), false
	for _, s := range segmentAliases {
		if len(segments) > s.index && segments[s.index] == s.alias {
			segments[s.index], changed = s.canonical, true
		}
	}
	if !changed {
		return ""
	}
	return "/" + strings.Join(segments, "/")
}
